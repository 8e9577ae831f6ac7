// The worker's side of crowd.isolated.test.ts.

import { parallel } from "../../../src/csp/parallel/index.ts";
import {
  type Context,
  chan,
  contextFromSignal,
  type RecvChan,
  recv,
  type SendChan,
  select,
  sleep,
  withCancel,
  withValue,
} from "../../../src/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";

export type Sent = Context | AbortSignal;

const asContext = (sent: Sent) => (sent instanceof AbortSignal ? contextFromSignal(sent) : sent);
const asSignal = (sent: Sent) => (sent instanceof AbortSignal ? sent : sent.signal);

function ignore(): void {}

/** Waits that only the end of the context can end. */
export const waits = {
  recv: (sent) => asContext(sent).done().recv(),
  select: (sent) => select({ never: recv(chan()), done: recv(asContext(sent).done()) }),
  "under the context": (sent) => chan().recv(sent).catch(ignore),
  "under a child": (sent) => withCancel(sent)[0].done().recv(),
  listener: (sent) => new Promise((resolve) => asSignal(sent).addEventListener("abort", resolve)),
  async polling(sent) {
    while (!(sent instanceof AbortSignal ? sent.aborted : sent.err())) await sleep(100);
  },
  "in another call": (sent): Promise<unknown> => waitThere(withValue(asContext(sent), "key", 1)),
} satisfies Record<string, (sent: Sent) => Promise<unknown>>;

/** Uses that end with the call. */
export const uses = {
  nothing: ignore,
  err: (sent) => asContext(sent).err(),
  signal: (sent) => asSignal(sent).throwIfAborted(),
  done: (sent) => asContext(sent).done().tryRecv(),
  "a wait": (sent) => sleep(1, sent),
  "a leftover listener": (sent) => asSignal(sent).addEventListener("abort", ignore),
} satisfies Record<string, (sent: Sent) => unknown>;

const waitThere = parallel(import.meta.url, async function waitThere(ctx: Context) {
  await ctx.done().recv();
});

export type Parcel = Sent | { options: { sent: Sent } } | Map<string, Sent> | RecvChan<Sent>;

async function unpack(parcel: Parcel): Promise<Sent> {
  if (parcel instanceof Map) return parcel.get("sent") as Sent;
  if ("recv" in parcel) return (await parcel.recv()) as Sent;
  return "options" in parcel ? parcel.options.sent : parcel;
}

export interface Work {
  readonly id: number;
  readonly use: keyof typeof uses;
  readonly wait: keyof typeof waits | null;
  /** The call may wait itself, leave a wait behind, or leave code that begins to wait after the collections. */
  readonly waitsAt: "the call" | "its end" | "the gate";
}

const gate = chan<never>();
const finished = new Map<number, WeakRef<Sent>>();
let begun = 0;

async function run({ id, use, wait, waitsAt }: Work, parcel: Parcel, ended: SendChan<number>) {
  const sent = await unpack(parcel);
  await uses[use](sent);
  begun++;
  if (wait === null) return void finished.set(id, new WeakRef(sent));
  const waiting = waitAndReport(wait, sent, waitsAt === "the gate", ended.send.bind(ended, id));
  if (waitsAt === "the call") await waiting;
}

async function waitAndReport(
  wait: keyof typeof waits,
  sent: Sent,
  isLate: boolean,
  report: () => Promise<void>,
): Promise<void> {
  if (isLate) await gate.recv();
  await waits[wait](sent);
  await report();
}

export const work = parallel(import.meta.url, run);

export const workInSteps = parallel(
  import.meta.url,
  async function* workInSteps(...args: Parameters<typeof run>) {
    yield await run(...args);
  },
);

export const countBegun = parallel(import.meta.url, function countBegun() {
  return begun;
});

export const openGate = parallel(import.meta.url, function openGate() {
  gate.close();
});

/** Collects garbage, and returns the finished work whose context or signal is still alive. */
export const keptThere = parallel(import.meta.url, async function keptThere() {
  await collectGarbage();
  return [...finished].filter(([, ref]) => ref.deref()).map(([id]) => id);
});

// The timing of garbage collections changes no outcome for contexts and signals on a worker, wherever they are in the
// arguments. Each call follows its own random script, and nothing but the server's context leads to it.

import * as fc from "fast-check";
import { afterEach, expect, it } from "vitest";
import { GOMAXPROCS, sharedChan, shutdown } from "../../../src/csp/parallel/index.ts";
import { map, retry } from "../../../src/csp/pipeline/index.ts";
import {
  background,
  type Context,
  contextFromSignal,
  withCancel,
  withValue,
} from "../../../src/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { SEED } from "../../seed.ts";
import * as worker from "./crowd-functions.ts";

GOMAXPROCS(1);
afterEach(() => shutdown());

const POLL = { timeout: 20_000, interval: 5 };
const MOST_KEPT = 1000;

type Use = (ctx: Context) => Promise<void>;

function ignore(): void {}

/** The ways to run `use` under the context of a call that is derived from `parent`, and that nobody cancels. */
const derivations: Record<string, (use: Use, parent: Context) => PromiseLike<unknown>> = {
  map: (use, parent) => map([0], (_, own) => use(own), { limit: 1 }, parent),
  "a stream of map": (use, parent) => map([0], (_, own) => use(own), { limit: 1 }, parent).recv(),
  retry: (use, parent) => retry((_, own) => use(own), { attempts: 1 }, parent),
  "retry with a signal": (use, parent) =>
    retry((_, own) => use(own), { attempts: 1 }, parent.signal),
  "a value": (use, parent) =>
    map([0], (_, own) => use(withValue(own, "key", 1)), { limit: 1 }, parent),
  "a request": (use, parent) =>
    retry((_, own) => use(own), {}, contextFromSignal(new AbortController().signal, parent)),
};

const parcels: Record<string, (sent: worker.Sent) => worker.Parcel> = {
  "as an argument": (sent) => sent,
  "in an object": (sent) => ({ options: { sent } }),
  "in a Map": (sent) => new Map([["sent", sent]]),
  "on a channel"(sent) {
    const channel = sharedChan<worker.Sent>(1);
    channel.trySend(sent);
    return channel;
  },
};

const oneOf = <T extends object>(table: T) =>
  fc.constantFrom(...(Object.keys(table) as (keyof T)[]));
const scripts = fc.record({
  derive: fc.array(oneOf(derivations), { minLength: 1, maxLength: 3 }),
  sends: fc.constantFrom("the context", "its signal"),
  parcel: oneOf(parcels),
  isGenerator: fc.boolean(),
  use: oneOf(worker.uses).filter((use) => use !== "a leftover listener"),
  wait: fc.option(oneOf(worker.waits), { freq: 3 }),
  waitsAt: fc.constantFrom("the call", "its end", "the gate"),
});
type Script = Omit<typeof scripts extends fc.Arbitrary<infer S> ? S : never, "use"> &
  Pick<worker.Work, "use">;

/** The calls under one server's context. */
class Crowd {
  readonly #scripts: Script[] = [];
  readonly #server = withCancel(background());
  readonly #ended = sharedChan<number>(10_000);
  readonly #sent: WeakRef<worker.Sent>[] = [];

  /** Starts the calls. Those around them return at once. */
  async start(more: readonly Script[], parent: Context = this.#server[0]): Promise<void> {
    for (const script of more) {
      const nested = script.derive.reduceRight<Use>(
        (inner, name) => async (ctx) => void (await derivations[name]!(inner, ctx)),
        this.#call.bind(this, this.#scripts.push(script) - 1),
      );
      await nested(parent);
    }
    await expect.poll(() => worker.countBegun(), POLL).toBe(this.#scripts.length);
  }

  async #call(id: number, ctx: Context): Promise<void> {
    const { sends, parcel, isGenerator, use, wait, waitsAt } = this.#scripts[id]!;
    const sent = sends === "its signal" ? ctx.signal : ctx;
    this.#sent[id] = new WeakRef(sent);
    const args = [{ id, use, wait, waitsAt }, parcels[parcel]!(sent), this.#ended] as const;
    (isGenerator ? drain(worker.workInSteps(...args)) : worker.work(...args)).catch(ignore);
  }

  /** Collects garbage on both threads, and returns the scripts of the finished work that each keeps. */
  async kept(): Promise<{ here: Script[]; there: Script[] }> {
    await collectGarbage();
    const there = (await worker.keptThere()).map((id) => this.#scripts[id]!);
    const here = this.#scripts.filter(({ wait }, id) => !wait && this.#sent[id]!.deref());
    return { here, there };
  }

  async collect(): Promise<void> {
    for (let n = 0; n < 4; n++) await this.kept();
  }

  /** Returns the scripts whose waits have not ended. */
  waiting(): Script[] {
    while (this.#ended.len > 0) this.#hasEnded.add(this.#ended.recvSync() as number);
    return this.#scripts.filter(({ wait }, id) => wait && !this.#hasEnded.has(id));
  }

  readonly #hasEnded = new Set<number>();

  get server(): Context {
    return this.#server[0];
  }

  async expectWaitsToEnd(): Promise<void> {
    expect(this.waiting().length).toBe(this.#scripts.filter(({ wait }) => wait).length);
    this.#server[1]();
    await expect.poll(() => this.waiting().slice(0, 3), POLL).toEqual([]);
  }
}

async function drain(steps: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of steps);
}

it("cancelling ends every wait, and finished work is freed on both threads", async () => {
  const crowd = new Crowd();
  await crowd.start(
    await fc.sample<Script>(scripts, { seed: SEED, numRuns: 600, plugins: [fc.unbiased()] }),
  );
  const kept = async () => Object.values(await crowd.kept()).map((each) => each.slice(0, 3));
  await expect.poll(kept, POLL).toEqual([[], []]);
  await crowd.collect();
  await worker.openGate();
  await crowd.collect();
  await crowd.expectWaitsToEnd();
});

const plain: Script = {
  derive: ["map"],
  sends: "the context",
  parcel: "in an object",
  isGenerator: false,
  use: "nothing",
  wait: null,
  waitsAt: "the call",
};

it.each(["the context", "its signal"] as const)(
  "leftover listeners keep only the latest calls, and displace no running call that has %s",
  { tags: "slow-platform" },
  async (sends) => {
    const crowd = new Crowd();
    await crowd.start([{ ...plain, sends, wait: "listener" }]);
    await crowd.collect();
    await crowd.start(Array(1200).fill({ ...plain, sends, use: "a leftover listener" }));
    await expect.poll(async () => (await crowd.kept()).there.length, POLL).toBe(MOST_KEPT);
    await crowd.collect();
    await crowd.expectWaitsToEnd();
    await expect.poll(() => crowd.kept(), POLL).toEqual({ here: [], there: [] });
  },
);

it("a failure of map cancels its collected calls, unless it has handed their results over", async () => {
  const crowd = new Crowd();
  const [mayFail, fail] = withCancel(background());
  const mapper = async (n: number, ctx: Context) => {
    if (n === 0) return crowd.start([{ ...plain, derive: [], wait: "recv" }], ctx);
    await mayFail.done().recv();
    throw new Error("as planned");
  };
  const stream = map([0, 1], mapper, { limit: 1 }, crowd.server);
  await stream.recv();
  const awaited = map([0, 1], mapper, { limit: 1 }, crowd.server).then(ignore, ignore);
  await expect.poll(() => worker.countBegun(), POLL).toBe(2);
  await crowd.collect();
  fail();
  await Promise.all([awaited, drain(stream).catch(ignore)]);
  await expect.poll(() => crowd.waiting().length, POLL).toBe(1);
  await crowd.collect();
  expect(crowd.waiting().length).toBe(1);
});

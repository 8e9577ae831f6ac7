// Neither the number of waits nor the timing of garbage collections changes any outcome.
//
// With thousands of waits, the runtime holds most of them weakly, so that goroutines which nothing can wake are collected.
// Each goroutine here follows its own random script, and nothing but the server's context leads to it.

import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { map, retry } from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  background,
  type Chan,
  type Context,
  chan,
  contextFromSignal,
  go,
  recv,
  select,
  withCancel,
  withValue,
} from "../../../src/index.ts";
import { occupiedQueues } from "../../../src/runtime/scheduler/waiter.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { SEED } from "../../seed.ts";
import { Wrapped } from "./wrapped.ts";

type Work = (ctx: Context) => Promise<void>;
type Wait = (ctx: Context, gate: Chan<never>) => Promise<unknown>;

const once = (fn: Work, parent: Context) =>
  map([0], (_, own) => fn(own), { limit: 1 }, parent).then(ignore, ignore);
const attempt = (fn: Work, parent: Context | AbortSignal) =>
  retry((_, own) => fn(own), { attempts: 1 }, parent).then(ignore, ignore);

function ignore(): void {}

/** The ways to run `work` under a context that is derived from `parent`, and that nobody cancels. */
const derivations: Record<string, (work: Work, parent: Context) => Promise<void>> = {
  withCancel: (work, parent) => work(withCancel(parent)[0]),
  withValue: (work, parent) => work(withValue(parent, "key", 1)),
  "a wrapper": (work, parent) => work(withCancel(new Wrapped(parent))[0]),
  "a request": (work, parent) => work(contextFromSignal(new AbortController().signal, parent)),
  "a call": (work, parent) => once(work, parent),
  "an attempt": (work, parent) => attempt(work, parent),
  // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
  "a call that has ended": (work, parent) => once(async (own) => void work(own), parent),
  // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
  "an attempt that has ended": (work, parent) => attempt(async (own) => void work(own), parent),
  async "a call that has used its done channel and ended"(work, parent) {
    let kept = parent;
    await once(async (own) => (kept = own).done().tryRecv(), parent);
    await work(kept);
  },
};

/** Waits that end when their gate is closed. */
const earlierWaits: Record<string, Wait> = {
  "without the context": (_, gate) => gate.recv(),
  "under the context": (ctx, gate) => gate.recv(ctx),
  "beside its done channel": (ctx, gate) => select({ gate: recv(gate), done: recv(ctx.done()) }),
};

/** Waits that only the end of the context can end. */
const finalWaits: Record<string, (ctx: Context) => Promise<unknown>> = {
  recv: (ctx) => ctx.done().recv(),
  select: (ctx) => select({ never: recv(chan()), done: recv(ctx.done()) }),
  loop: (ctx) => ctx.done()[Symbol.asyncIterator]().next(),
  "under the context": (ctx) => chan().recv(ctx).catch(ignore),
  generator: (ctx) =>
    new Promise((resolve) => {
      go(function* () {
        resolve(yield* gen.recv(ctx.done()));
      });
    }),
};

const STEPS = 3;
const CROWD = 15_000;

const oneOf = (table: object) => fc.constantFrom(...Object.keys(table));
const scripts = fc.record({
  derive: fc.array(oneOf(derivations), { minLength: 1, maxLength: 3 }),
  earlier: fc.array(oneOf(earlierWaits), { minLength: STEPS, maxLength: STEPS }),
  // Without a final wait, the work finishes.
  final: fc.option(oneOf(finalWaits), { freq: 3 }),
  // The calls around the work may wait for its final wait, return while that goes on, or return before it begins.
  callsReturn: fc.constantFrom("after", "during", "before"),
});
type Script = typeof scripts extends fc.Arbitrary<infer S> ? S : never;

/**
 * What happens during each of the earlier waits. A collection makes the runtime hold most waits weakly, and forget those that
 * have ended. Other requests make the server's context look through its children.
 */
const schedules = [
  { during: ["a collection", "requests", "nothing"], tags: [] },
  { during: ["requests", "nothing", "a collection"], tags: ["slow-platform"] },
  { during: ["a collection", "a collection", "requests"], tags: ["slow-platform"] },
];

function follow(script: Script, server: Context, work: Work): Promise<void> {
  const nested = script.derive.reduceRight<Work>(
    (inner, name) => (parent) => derivations[name]!(inner, parent),
    work,
  );
  return nested(server);
}

// V8 also collects garbage on its own. To keep to the schedule, the runtime hears of that only in `collect`.
const news: (() => void)[] = [];
vi.stubGlobal(
  "FinalizationRegistry",
  class<T> extends FinalizationRegistry<T> {
    constructor(cleanUp: (value: T) => void) {
      super((value) => news.push(() => cleanUp(value)));
    }
  },
);

async function collect(): Promise<void> {
  await collectGarbage();
  await expect.poll(() => news.length, { interval: 1 }).toBeGreaterThan(0);
  for (const tell of news.splice(0)) tell();
}

describe.each(schedules)("with $during.0, $during.1 and $during.2", ({ during, tags }) => {
  it("cancelling ends every wait, and finished work is freed", { tags }, async () => {
    const [server, stop] = withCancel(background());
    const gates = Array.from({ length: STEPS }, () => chan<never>());
    const arrived = gates.map(() => 0);
    const waiting = new Set<Script>();
    const finished = new Map<Script, WeakRef<Context>>();

    async function finish(script: Script, ctx: Context): Promise<void> {
      if (script.final === null) return void finished.set(script, new WeakRef(ctx));
      waiting.add(script);
      await finalWaits[script.final]!(ctx);
      waiting.delete(script);
    }

    async function run(script: Script): Promise<void> {
      const later = chan<Context>(1);
      await follow(script, server, async (ctx) => {
        for (const [step, name] of script.earlier.entries()) {
          arrived[step]!++;
          await earlierWaits[name]!(ctx, gates[step]!);
        }
        if (script.callsReturn === "after") await finish(script, ctx);
        else if (script.callsReturn === "during") finish(script, ctx).catch(ignore);
        else later.trySend(ctx);
      });
      if (script.callsReturn === "before") await finish(script, (await later.recv())!);
    }

    for (const script of await fc.sample<Script>(scripts, {
      seed: SEED,
      numRuns: CROWD,
      plugins: [fc.unbiased()],
    }))
      go(run, script);
    for (const [step, event] of during.entries()) {
      await expect.poll(() => arrived[step]).toBe(CROWD);
      if (event === "a collection") await collect();
      if (event === "requests") for (let i = 0; i < 2 * CROWD; i++) withCancel(server);
      gates[step]!.close();
    }
    await expect.poll(() => waiting.size + finished.size).toBe(CROWD);

    const kept = async () => {
      await collect();
      return [...finished].filter(([, ref]) => ref.deref()).map(([script]) => script);
    };
    await expect.poll(async () => (await kept()).slice(0, 3)).toEqual([]);
    const queues = occupiedQueues();
    expect(new Set(queues).size, "reports list each queue once").toBe(queues.length);

    await collectGarbage();
    stop();
    await expect.poll(() => [...waiting].slice(0, 3)).toEqual([]);
  });
});

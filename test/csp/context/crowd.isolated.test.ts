// Neither the number of waits nor the timing of garbage collections changes any outcome.
//
// With thousands of waits, the runtime holds most of them weakly, so that goroutines which nothing can wake are collected.
// Each goroutine here follows its own random script, and nothing but the server's context leads to it.

import fc from "fast-check";
import { describe, expect, it } from "vitest";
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
  sleep,
  withCancel,
  withValue,
} from "../../../src/index.ts";
import { occupiedQueues } from "../../../src/runtime/waiter.ts";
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
  "a call that has ended": (work, parent) => once(async (own) => void work(own), parent),
  "an attempt that has ended": (work, parent) => attempt(async (own) => void work(own), parent),
  async "a call that has used its done channel and ended"(work, parent) {
    let kept = parent;
    await once(async (own) => void (kept = own).done().tryRecv(), parent);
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
const CROWD = 12_000;

const oneOf = (table: object) => fc.constantFrom(...Object.keys(table));
const scripts = fc.record({
  derive: fc.array(oneOf(derivations), { minLength: 1, maxLength: 3 }),
  earlier: fc.array(oneOf(earlierWaits), { minLength: STEPS, maxLength: STEPS }),
  // Without a final wait, the work finishes.
  final: fc.option(oneOf(finalWaits), { freq: 3 }),
});
type Script = typeof scripts extends fc.Arbitrary<infer S> ? S : never;

/** What happens between two steps of the crowd. */
const pauses = fc.record({ collections: fc.nat(2), otherRequests: fc.constantFrom(0, 2 * CROWD) });

function follow(script: Script, server: Context, work: Work): Promise<void> {
  const nested = script.derive.reduceRight<Work>(
    (inner, name) => (parent) => derivations[name]!(inner, parent),
    work,
  );
  return nested(server);
}

async function collect(times: number): Promise<void> {
  for (let i = 0; i < times; i++) {
    await collectGarbage();
    await sleep(0); // the runtime hears of a collection in a later task
  }
}

describe.each([
  { round: 0, tags: [] },
  { round: 1, tags: ["slow-platform"] },
  { round: 2, tags: ["slow-platform"] },
])("in crowd $round", ({ round, tags }) => {
  it("cancelling ends every wait, and finished work is freed", { tags }, async () => {
    const seed = SEED + round;
    const [server, stop] = withCancel(background());
    const gates = Array.from({ length: STEPS }, () => chan<never>());
    const arrived = gates.map(() => 0);
    const waiting = new Set<Script>();
    const finished = new Map<Script, WeakRef<Context>>();

    for (const script of fc.sample(scripts, { seed, numRuns: CROWD, unbiased: true })) {
      go(follow, script, server, async (ctx) => {
        for (const [step, name] of script.earlier.entries()) {
          arrived[step]!++;
          await earlierWaits[name]!(ctx, gates[step]!);
        }
        if (script.final === null) return void finished.set(script, new WeakRef(ctx));
        waiting.add(script);
        await finalWaits[script.final]!(ctx);
        waiting.delete(script);
      });
    }
    for (const [step, pause] of fc.sample(pauses, { seed, numRuns: STEPS }).entries()) {
      await expect.poll(() => arrived[step]).toBe(CROWD);
      await collect(pause.collections);
      gates[step]!.close();
      await sleep(0);
      for (let i = 0; i < pause.otherRequests; i++) withCancel(server);
    }
    await expect.poll(() => waiting.size + finished.size).toBe(CROWD);

    const kept = async () => {
      await collect(1);
      return [...finished].filter(([, ref]) => ref.deref()).map(([script]) => script);
    };
    await expect.poll(async () => (await kept()).slice(0, 3)).toEqual([]);
    await collect(2);
    const queues = occupiedQueues();
    expect(new Set(queues).size, "reports list each queue once").toBe(queues.length);

    stop();
    await expect.poll(() => [...waiting].slice(0, 3)).toEqual([]);
  });
});

// The calls of a map share their shared ends. Even so, each context ends on a worker exactly if it ends on its own thread.

import * as fc from "fast-check";
import { background, type Context, withCancel } from "goroutine-kit";
import { afterAll, expect, expectTypeOf, it } from "vitest";
import { GOMAXPROCS, shutdown } from "../../../src/csp/parallel/index.ts";
import type { Sibling } from "../../../src/csp/parallel/shared/context.ts";
import type { CallContext } from "../../../src/csp/pipeline/call-context.ts";
import { map, mapUnordered, retry } from "../../../src/csp/pipeline/index.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import { countLive, deadlineOf, leaveWork, settle, WAYS } from "./sibling-functions.ts";

GOMAXPROCS(1);
afterAll(shutdown);

expectTypeOf<CallContext>().toExtend<Sibling>();

const numbers = (length: number) => Array.from({ length }, (_, n) => n);

const plans = fc.record({
  stage: fc.constantFrom(map, mapUnordered),
  jobs: fc.integer({ min: 1, max: 100 }),
  limit: fc.constantFrom(1, 5, 40),
  reader: fc.constantFrom("await", "loop", "break"),
  // The job that fails, or the result after which the loop is left. It may be beyond the last.
  at: fc.nat(110),
  way: fc.constantFrom(...WAYS),
  collects: fc.boolean(),
});

it("no cancellation is lost or added, also for work that a job leaves behind", () =>
  fc.assert(
    fc.property(plans, async ({ stage, jobs, limit, reader, at, way, collects }) => {
      const [server, stop] = withCancel(background());
      const contexts = new Map<number, Context>();
      async function job(id: number, ctx: Context) {
        expect(await leaveWork(id, way, ctx)).toBe(ctx);
        contexts.set(id, ctx);
        if (id === at && reader !== "break") throw new RangeError("failed");
      }
      async function read() {
        const results = stage(numbers(jobs), job, { limit }, server);
        if (reader === "await") return void (await results);
        let taken = 0;
        for await (const _ of results) if (reader === "break" && taken++ === at) break;
      }
      await read().catch((error) => expect(error).toBeInstanceOf(RangeError));

      const all = [...contexts.keys()];
      const ended = all.filter((id) => contexts.get(id)?.err() !== undefined);
      expect(await settle(ended)).toEqual([]);
      contexts.clear();
      if (collects) {
        await collectGarbage();
        await countLive();
        expect(await settle([])).toEqual([]);
      }
      stop();
      await settle(all);
    }),
    { numRuns: 60 },
  ));

it("a call that crosses after the timeout of an attempt was lifted has no deadline", async () => {
  const attempt = async (_: number, ctx: Context) => {
    const deadlines = map(numbers(8), (_n, own) => deadlineOf(own), { limit: 1 }, ctx);
    return { first: await deadlines.recv(), deadlines };
  };
  const { first, deadlines } = await retry(attempt, { attemptTimeoutMs: 600_000 });
  expect([typeof first, (await deadlines).at(-1)]).toEqual(["number", undefined]);
});

it("a server's stream keeps a bounded number of contexts on both threads, whatever listeners are left", async () => {
  const [server, stop] = withCancel(background());
  const here: WeakRef<Context>[] = [];
  const job = async (id: number, ctx: Context) => {
    here.push(new WeakRef(ctx));
    await leaveWork(id, "listener", ctx);
  };
  using results = map(numbers(10_000), job, { limit: 32 }, server);
  for (let taken = 0; taken < 6000; taken++) await results.recv();
  // The worker learns of the collection from the finalizers, which run in a later task.
  await expect
    .poll(() => collectGarbage().then(() => countLive()), { timeout: 20_000 })
    .toBeLessThan(1300);
  expect(here.filter((ctx) => ctx.deref() !== undefined).length).toBeLessThan(200);
  stop();
});

it.each(["before", "after"])(
  "a call that listens %s it has sent its context does not keep its siblings alive",
  async (when) => {
    const [server, stop] = withCancel(background());
    const all: WeakRef<Context>[] = [];
    async function job(_id: number, ctx: Context) {
      all.push(new WeakRef(ctx));
      if (when === "after") await deadlineOf(ctx);
      ctx.signal.throwIfAborted();
      await deadlineOf(ctx);
      return ctx;
    }
    const kept: Context[] = [];
    let taken = 0;
    for await (const ctx of map(numbers(640), job, { limit: 4 }, server))
      if (taken++ % 32 === 0) kept.push(ctx);
    await collectGarbage();
    expect(all.filter((ctx) => ctx.deref() !== undefined).length).toBeLessThan(2 * kept.length);
    stop();
  },
);

// Costs that must grow linearly. V8 counts how often each block of the sources runs, so no time is measured.
// @module-tag slow

import { Session } from "node:inspector/promises";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import type { Source, Stream } from "../../src/csp/pipeline/index.ts";
import type { Cancel, Context } from "../../src/index.ts";

const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
afterAll(() => session.disconnect());

// Only code that is compiled from now on has counters.
const {
  background,
  chan,
  Gosched,
  NumGoroutine,
  sleep,
  WaitGroup,
  withCancel,
  withDeadline,
  withTimeout,
  withValue,
} = await import("../../src/index.ts");
const { broadcast, map, merge } = await import("../../src/csp/pipeline/index.ts");

/** Returns how often the most frequent block of the sources runs for each of `count` items. */
async function stepsPerItem(count: number, program: (count: number) => unknown): Promise<number> {
  await session.post("Profiler.takePreciseCoverage");
  await program(count);
  const { result } = await session.post("Profiler.takePreciseCoverage");
  const blocks = result
    .filter(({ url }) => /\/src\/(csp|runtime)\//.test(url))
    .flatMap(({ functions }) => functions.flatMap(({ ranges }) => ranges));
  const steps = Math.max(...blocks.map((block) => block.count)) / count;
  expect(steps).toBeGreaterThanOrEqual(1);
  return steps;
}

it.each(["oldest", "newest"])("waiting iterators of one channel, left %s first", async (first) => {
  const steps = await stepsPerItem(1000, async (count) => {
    const channel = chan();
    const iterators = Array.from({ length: count }, () => channel[Symbol.asyncIterator]());
    const waits = [...iterators, ...iterators].map((each) => each.next());
    if (first === "newest") iterators.reverse();
    await Promise.all(iterators.map((each) => each.return()));
    expect((await Promise.all(waits)).filter(({ done }) => done)).toHaveLength(2 * count);
  });
  expect(steps).toBeLessThan(10);
});

const HOUR_MS = 3_600_000;

it.each<[string, (parent: Context, n: number) => Context]>([
  ["later", (parent) => withTimeout(parent, 2 * HOUR_MS)[0]],
  [
    "earlier and later in turn",
    (parent, n) => withTimeout(parent, n % 2 === 0 ? HOUR_MS - 1000 * n : HOUR_MS)[0],
  ],
  [
    "later, between other contexts",
    (parent, n) => withTimeout(withValue(withCancel(parent)[0], "key", n), 2 * HOUR_MS)[0],
  ],
])("nested timeouts that are %s", async (_kind, derive) => {
  for (const [root, cancel] of [
    withTimeout(background(), HOUR_MS),
    withDeadline(background(), Date.now() + HOUR_MS),
  ]) {
    const steps = await stepsPerItem(1000, (count) => {
      let ctx = root;
      for (let n = 0; n < count; n++) ctx = derive(ctx, n);
      expect(ctx.deadline()).toBeLessThanOrEqual(root.deadline() as number);
      cancel();
      expect(ctx.err()).toBe(root.err());
    });
    expect(steps).toBeLessThan(20);
  }
});

const many = <T>(count: number, make: () => T) => Array.from({ length: count }, make);
const stage = (source: Source<unknown>, cancel?: Cancel) =>
  map(source, (value) => value, { limit: 1 }, cancel);
const quiet = (count: number, cancel?: Cancel) => many(count, () => stage(chan(), cancel));
const readersOf = (count: number, source: Stream<unknown>, cancel?: Cancel) =>
  many(count, () => stage(source, cancel));
const failingCleanup = () => {
  const values = new ReadableStream({ cancel: () => Promise.reject(new Error("stuck")) });
  return stage(values);
};
const ownSignal = (ctx: Context) => {
  const controller = new AbortController();
  ctx.signal.addEventListener("abort", () => controller.abort());
  return controller.signal;
};

const pipelines: Record<string, (count: number, ctx: Context) => Stream<unknown>[]> = {
  "readers of one merge": (n, ctx) => readersOf(n, merge(quiet(n)), ctx),
  "sources of a merge with many readers": (n, ctx) => readersOf(n, merge(quiet(n, ctx))),
  "sources with a reason each": (n, ctx) =>
    readersOf(n, merge(many(n, () => stage(chan(), ownSignal(ctx))))),
  "sources whose cleanups fail": (n, ctx) => [merge(many(n, failingCleanup), ctx)],
  "stages of one chain": (n, ctx) => [
    many(n, () => 0).reduce((source) => stage(source), stage(chan(), ctx)),
  ],
  "subscribers of a broadcast": (n, ctx) => {
    const hub = broadcast(merge(quiet(n)), {}, ctx);
    return many(n, () => hub.subscribe());
  },
  "subscribers that leave an open broadcast": (n, ctx) => {
    const hub = broadcast(merge(quiet(n)), { keepOpen: true });
    onTestFinished(hub.stop);
    return many(n, () => hub.subscribe(ctx));
  },
};

describe.each(["cancelling", "stopping"])("%s", (how) => {
  it.each(Object.entries(pipelines))("%s", async (_name, make) => {
    // Each failed cleanup is printed.
    using _silent = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    const steps = await stepsPerItem(1000, async (count) => {
      const [ctx, cancel] = withCancel(background());
      const readers = make(count, ctx);
      const ends = Promise.allSettled(readers.map((stream) => stream.recv()));
      for (let live = -1; live !== NumGoroutine(); await sleep(1)) live = NumGoroutine();
      if (how === "cancelling") cancel();
      else for (const stream of readers) stream.stop();
      await ends;
      await Promise.allSettled(readers.map((stream) => stream[Symbol.asyncDispose]()));
    });
    expect(steps).toBeLessThan(100);
  });
});

it("a failure at the end of a chain that is deeper than the stack", async () => {
  const steps = await stepsPerItem(10_000, async (count) => {
    const chain = many(count, () => 0).reduce((source) => stage(source), merge([[1], chan()]));
    await expect(map(chain, () => Promise.reject(7), { limit: 1 })).rejects.toBe(7);
  });
  expect(steps).toBeLessThan(100);
});

it("calls that fail together in a map over a merge", async () => {
  const steps = await stepsPerItem(1000, async (count) => {
    const [started, failing] = [new WaitGroup(), chan()];
    started.add(count);
    const call = () => (started.done(), failing.recv().then(() => Promise.reject(new Error("no"))));
    const source = merge([...quiet(count), many(count, () => 0)]);
    const ended = map(source, call, { limit: count }).then();
    await started.wait();
    failing.close();
    await expect(ended).rejects.toThrow("no");
  });
  expect(steps).toBeLessThan(100);
});

// Last, since the next garbage collection walks its goroutines once more, which would count for a smaller test.
it("goroutines that start over time and wait for one context", async () => {
  const steps = await stepsPerItem(80_000, async (count) => {
    const [ctx, cancel] = withCancel(background());
    const group = new WaitGroup();
    for (let n = 0; n < count; n++) {
      group.go(() => ctx.done().recv());
      if (n % 10 === 0) await Gosched();
    }
    cancel();
    await group.wait();
  });
  // Five, and at most one for each full garbage collection. A walk every 1,000 starts would take 40.
  expect(steps).toBeLessThan(20);
});

// Costs that must grow linearly. V8 counts how often each block of the sources runs, so no time is measured.
// @module-tag slow

import { Session } from "node:inspector/promises";
import { afterAll, expect, it } from "vitest";
import type { Context } from "../../src/index.ts";

const session = new Session();
session.connect();
await session.post("Profiler.enable");
await session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: true });
afterAll(() => session.disconnect());

// Only code that is compiled from now on has counters.
const { background, chan, Gosched, WaitGroup, withCancel, withDeadline, withTimeout, withValue } =
  await import("../../src/index.ts");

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

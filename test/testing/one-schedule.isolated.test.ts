// An exploration in which nothing could vary warns, and no other does.

import { expect, it } from "vitest";
import { chan, recv, select, sleep, WaitGroup } from "../../src/index.ts";
import { forgetWarnings } from "../../src/runtime/errors/warnings.ts";
import { explore, exploreAll, randomBelow } from "../../src/testing/index.ts";
import { runModule } from "../conformance/process.ts";
import { captureWarnings } from "../runtime/warnings.ts";

const warnings = captureWarnings();

/** A cache that keeps a stale value if a write overtakes a read. */
const cacheWith = (fake: () => unknown) => async () => {
  let [row, cached] = ["old", ""];
  async function read() {
    const seen = row;
    await fake();
    cached = seen;
  }
  async function write() {
    await fake();
    [row, cached] = ["new", ""];
  }
  await Promise.all([read(), write()]);
  return cached;
};
const instant = cacheWith(() => {});
const delayed = cacheWith(() => sleep(randomBelow(3)));

it.for([
  ["explore", () => explore(100, instant)],
  ["exploreAll", () => exploreAll(instant)],
] as const)("%s warns once at its line if the fakes answer at once", async ([name, search]) => {
  for (const _ of [1, 2]) await search();
  expect(warnings).toEqual([
    expect.stringMatching(
      new RegExp(`^${name} at .*one-schedule.isolated.test.ts:\\d+.*random delay`),
    ),
  ]);
});

it("explore warns if the fakes have fixed delays", async () => {
  await explore(100, () => Promise.all([sleep(2), sleep(9)]));
  expect(warnings).toEqual([expect.stringContaining("only one schedule")]);
});

it("the advised delay shows the race", async () => {
  const sizes = [await explore(100, delayed), await exploreAll(delayed)].map(
    ({ outcomes }) => outcomes.size,
  );
  expect([sizes, warnings]).toEqual([[2, 2], []]);
});

it.for<[string, () => unknown]>([
  ["random inputs", () => Math.random() < 2],
  ["a random number in the last step", () => randomBelow(5) < 5],
  ["a random number in an earlier step", () => sleep(randomBelow(5))],
  ["two timers of one instant", () => Promise.all([sleep(5), sleep(5)])],
  [
    "a select with two ready cases",
    async () => {
      const [x, y] = [chan<number>(1), chan<number>(1)];
      for (const each of [x, y]) each.trySend(1);
      await select({ x: recv(x), y: recv(y) });
    },
  ],
  [
    "two goroutines",
    async () => {
      const group = new WaitGroup();
      for (const _ of [1, 2]) group.go(() => {});
      await group.wait();
    },
  ],
])("neither warns of %s", async ([, program]) => {
  forgetWarnings();
  await explore(100, program);
  await exploreAll(program);
  expect(warnings).toEqual([]);
});

it("a replay of a few seeds does not warn", async () => {
  await explore([7, 8], instant);
  expect(warnings).toEqual([]);
});

it("printing the warning does not disturb the next simulation", async () => {
  const { stdout, stderr } = await runModule(`import { sleep } from "goroutine-kit";
    import { explore, simulate } from "goroutine-kit/testing";
    await explore(10, () => 1);
    console.log(await simulate(1, () => sleep(5).then(() => 5)));`);
  expect([stdout, stderr]).toEqual(["5\n", expect.stringContaining("GOROUTINE_KIT_ONE_SCHEDULE")]);
});

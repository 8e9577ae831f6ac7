// CPU-bound goroutines that start others do not starve the event loop. The tests count steps instead of measuring time.
// @module-tag slow-platform

import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { WaitGroup } from "../../src/index.ts";
import { currentSlice, spend } from "../../src/runtime/time/time-slice.ts";

const blocker = new Int32Array(new SharedArrayBuffer(4));
const firstStride = currentSlice.stride;

/** After cheap operations, such as those that end each test, the scheduler reads its clock less often. This undoes that. */
async function restoreStride() {
  while (currentSlice.stride > firstStride) {
    Atomics.wait(blocker, 0, 0, 2);
    spend(currentSlice.stride + 1);
    await nextTurn();
  }
}

/** Walks a tree in steps of 5 ms, and returns the most steps that ran in one turn of the event loop. */
async function mostStepsInTurn(children: number, when: string, total: number) {
  for (let n = 0; n < 2; n++) await nextTurn();
  const group = new WaitGroup();
  let [steps, inTurn, most] = [0, 0, 0];
  const visit = async () => {
    if (++steps > total) return;
    if (inTurn === 0) setImmediate(() => (inTurn = 0));
    most = Math.max(most, ++inTurn);
    Atomics.wait(blocker, 0, 0, 5);
    if (when === "after an await") await Promise.resolve();
    for (let n = 0; n < children; n++) group.go(visit);
  };
  group.go(visit);
  await group.wait();
  return most;
}

it.each([
  [1, "immediately"],
  [2, "immediately"],
  [8, "immediately"],
  [2, "after an await"],
  [8, "after an await"],
])("goroutines that each start %d more %s", async (children, when) => {
  await restoreStride();
  expect(await mostStepsInTurn(children, when, 60)).toBeLessThanOrEqual(16);
});

// The clock is first read after up to 24 starts, and the goroutines that are ready by then still begin together.
it.each([1, 2])(
  "goroutines that each start %d more, after many cheap operations",
  async (children) => {
    while (currentSlice.stride < 512) if (!spend()) await nextTurn();
    expect(await mostStepsInTurn(children, "immediately", 100)).toBeLessThanOrEqual(32 * children);
  },
);

it.each([
  [8, 3],
  [20, 3],
  [1, 60],
])(
  "%d slow goroutines each start %d listeners, which all hear an event that is due",
  async (services, listeners) => {
    await restoreStride();
    for (let n = 0; n < 2; n++) await nextTurn();
    const group = new WaitGroup();
    let [isOver, inTime] = [false, 0];
    setImmediate(() => (isOver = true));
    const listen = () => {
      Atomics.wait(blocker, 0, 0, 1);
      if (!isOver) inTime++;
    };
    for (let service = 0; service < services; service++)
      group.go(() => {
        Atomics.wait(blocker, 0, 0, 5);
        for (let n = 0; n < listeners; n++) group.go(listen);
      });
    await group.wait();
    expect(inTime).toBe(services * listeners);
  },
);

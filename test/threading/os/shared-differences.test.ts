// The differences between local and shared objects that docs/worker-threads.md lists, and mixes of the two.

import { expect, it } from "vitest";
import { SharedOnce, SharedWaitGroup } from "../../../src/csp/parallel/index.ts";
import { Condition, Lock, RLock, withLock } from "../../../src/threading/index.ts";
import { packArguments } from "../../../src/threading/os/arguments.ts";
import {
  SharedBarrier,
  SharedCondition,
  SharedEvent,
  SharedLock,
  SharedQueue,
  SharedRLock,
} from "../../../src/threading/os/index.ts";
import { local } from "../variants.ts";

it("the default lock of a SharedCondition is not reentrant", async () => {
  const condition = new SharedCondition();
  expect(await withLock(condition, () => condition.tryAcquire())).toBe(false);
});

it("waitForSync refuses an async predicate", () => {
  expect(() => new SharedCondition().waitForSync(async () => false)).toThrow(
    "predicate must be synchronous",
  );
});

it("a SharedBarrier refuses an action", () => {
  expect(() => new SharedBarrier(2, (() => {}) as never)).toThrow("action must be undefined");
});

it.each([SharedLock, SharedRLock])(
  "a Condition refuses to wait with a $name, which stays held",
  async (Kind) => {
    const condition = new Condition(new Kind() as never);
    using _ = await condition.acquire();
    await expect(condition.wait(0)).rejects.toThrow("use a SharedCondition");
    expect(condition.locked()).toBe(true);
  },
);

it.each([Lock, RLock])("a SharedCondition refuses a $name", (Kind) => {
  expect(() => new SharedCondition(new Kind() as never)).toThrow(
    `lock must be a SharedLock or a SharedRLock, but got an object of class ${Kind.name}`,
  );
});

it.each([
  "Barrier",
  "BoundedSemaphore",
  "Condition",
  "Event",
  "Lock",
  "Queue",
  "RLock",
  "Semaphore",
] as const)("a %s is refused as an argument, and inside one", (name) => {
  const inner = Reflect.construct(local[name], name === "Barrier" ? [1] : []);
  for (const args of [[1, inner], [{ id: 1, inner }]])
    expect(() => packArguments(args)).toThrow(`use Shared${name} from`);
});

it.each<[string, () => unknown]>([
  ["SharedWaitGroup: an extra", () => new SharedWaitGroup(2 as never)],
  ["SharedOnce: an extra", () => new SharedOnce((() => {}) as never)],
  ["SharedEvent: an extra", () => new SharedEvent(true as never)],
  ["SharedBarrier: timeoutMs", () => new SharedBarrier(2, true as never)],
  ["acquireSync: timeoutMs", () => new SharedLock().acquireSync(true as never)],
  ["waitSync: timeoutMs", () => new SharedEvent().waitSync(null as never)],
  ["getSync: timeoutMs", () => new SharedQueue().getSync(false as never)],
])("like its local twin, it refuses with a TypeError: %s", (subject, mistake) => {
  expect(mistake).toThrow(TypeError);
  expect(mistake).toThrow(subject);
});

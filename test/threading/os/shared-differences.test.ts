// The differences between local and shared objects that docs/shared-objects.md lists, and mixes of the two.

import { expect, it } from "vitest";
import { Condition, Lock, RLock, withLock } from "../../../src/threading/index.ts";
import { packArguments } from "../../../src/threading/os/arguments.ts";
import {
  SharedBarrier,
  SharedCondition,
  SharedLock,
  SharedRLock,
} from "../../../src/threading/os/index.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { Bunch } from "../bunch.ts";
import { local } from "../variants.ts";

it("a SharedRLock does not keep the Threads of one OS thread apart", async () => {
  const lock = new SharedRLock();
  await new Bunch(2, () => expect(lock.tryAcquire()).toBeTruthy()).join();
});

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
] as const)("a %s causes one warning as an argument, but none inside one", (name) => {
  const warn = spyOnWarnings();
  const inner = Reflect.construct(local[name], name === "Barrier" ? [1] : []);
  packArguments([{ id: 1, inner }]);
  expect(warn).not.toHaveBeenCalled();
  packArguments([1, inner, inner]);
  expect(warn.mock.calls.map(([text]) => text)).toEqual([
    expect.stringContaining(`use Shared${name} from`),
  ]);
});

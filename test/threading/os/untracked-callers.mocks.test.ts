// A SharedRLock whose callers were not tracked from their start, or cannot be tracked, as in a browser.

import { describe, expect, it, vi } from "vitest";
// Compiles the modules before any test's time limit applies.
import "../../../src/gen.ts";
import "../../../src/index.ts";
import "../../../src/threading/os/index.ts";

/** Loads a copy of the package that has not begun to track. */
async function load(hasAsyncLocal: boolean, asyncLocalIsCheap = false) {
  vi.resetModules();
  vi.doMock("../../../src/runtime/platform/async-context.ts", async (original) => ({
    ...(await original<object>()),
    asyncLocalIsCheap,
    ...(!hasAsyncLocal && { asyncLocal: () => undefined }),
  }));
  const { go, sleep, WaitGroup } = await import("../../../src/index.ts");
  const gen = await import("../../../src/gen.ts");
  const { SharedCondition, SharedRLock } = await import("../../../src/threading/os/index.ts");
  const together = (...bodies: (() => Promise<void>)[]) =>
    Promise.all(bodies.map((body) => new Promise((resolve) => go(() => resolve(body())))));
  return { gen, go, SharedCondition, SharedRLock, sleep, together, WaitGroup };
}

describe.each([
  ["with", true],
  ["without", false],
])("%s AsyncLocalStorage", (_name, hasAsyncLocal) => {
  it.each(["before", "after"])(
    "a goroutine can use a lock that it makes %s its first await, while others come and go",
    async (when) => {
      const { go, SharedCondition, SharedRLock, sleep, WaitGroup } = await load(hasAsyncLocal);
      const group = new WaitGroup();
      group.go(() => sleep(2));
      const use = async () => {
        if (when === "after") await sleep(1);
        const lock = new SharedRLock();
        using _ = await lock.acquire();
        group.go(() => sleep(1));
        expect(lock.tryAcquire()).toBeTruthy();
        await new SharedCondition(lock).wait(1);
        await group.wait();
        lock.release();
        return lock;
      };
      const lock = await new Promise<{ locked(): boolean }>((resolve, reject) =>
        go(() => use().then(resolve, reject)),
      );
      expect(lock.locked()).toBe(false);
    },
  );

  it("a generator can release a lock that it has made in an earlier step", async () => {
    const { gen, go, SharedRLock } = await load(hasAsyncLocal);
    const isLocked = await new Promise((resolve) =>
      go(function* () {
        const lock = new SharedRLock();
        lock.tryAcquire();
        yield* gen.sleep(1);
        lock.release();
        resolve(lock.locked());
      }),
    );
    expect(isLocked).toBe(false);
  });
});

it("keeps apart goroutines that are older than the lock, where tracking is free", async () => {
  const { SharedRLock, sleep, together } = await load(true, true);
  let lock: InstanceType<typeof SharedRLock> | undefined;
  const entered: boolean[] = [];
  const enter = async () => {
    await sleep(1);
    lock ??= new SharedRLock();
    entered.push(lock.tryAcquire() !== false);
  };
  await together(enter, enter);
  expect(entered).toEqual([true, false]);
});

// SharedCondition and SharedEvent: the cases of CPython's lock_tests, between OS threads.
// @module-tag slow-platform

import { afterAll, describe, expect, it } from "vitest";
import {
  SharedCondition,
  SharedEvent,
  SharedLock,
  SharedQueue,
  SharedRLock,
} from "../../../src/threading/os/index.ts";
import { modes } from "./commands.ts";
import { TestThreads } from "./test-threads.ts";

const locks: readonly [name: string, make: () => SharedLock | SharedRLock][] = [
  ["a SharedLock", () => new SharedLock()],
  ["a SharedRLock", () => new SharedRLock()],
];

const threads = new TestThreads(3);
afterAll(() => threads.end());

describe.each(locks)("a SharedCondition of %s", (_, makeLock) => {
  it("rejects waitSync without the lock", () => {
    expect(() => new SharedCondition(makeLock()).waitSync()).toThrow(
      "cannot wait on un-acquired lock",
    );
  });

  it.each(modes)(
    "test_notify: wakes the given number of threads, once the lock is free, %s",
    async (mode) => {
      const condition = new SharedCondition(makeLock());
      const waiting = new SharedQueue<number>();
      const ended = new SharedQueue<boolean>();
      const waits = threads.all.map(async (thread) => {
        const notified = await thread.run("waitForNotify", condition, mode, waiting);
        await ended.put(notified);
      });
      // Each thread puts into `waiting` while it holds the lock, and releases the lock only by waiting.
      for (let i = 0; i < 3; i++) await waiting.get();
      await condition.acquire();
      condition.notify(2);
      expect(ended.qsize()).toBe(0);
      condition.release();
      expect([await ended.get(), await ended.get()]).toEqual([true, true]);
      await condition.acquire();
      expect(ended.empty()).toBe(true);
      condition.notifyAll();
      condition.release();
      expect(await ended.get()).toBe(true);
      await Promise.all(waits);
      expect(condition.locked()).toBe(false);
    },
  );

  it.each(modes)(
    "test_timeout: returns false on a timeout, with the lock held, %s",
    async (mode) => {
      const condition = new SharedCondition(makeLock());
      const waiting = new SharedQueue<number>();
      expect(await threads.at(0).run("waitForNotify", condition, mode, waiting, 5)).toBe(false);
      await condition.acquire();
      condition.notify(); // wakes no thread, and is not remembered
      expect(await condition.wait(1)).toBe(false);
      expect(condition.waitSync(0)).toBe(false);
      expect(condition.locked()).toBe(true);
      condition.release();
    },
  );

  it.each(modes)("test_waitfor: waits until the predicate is true, %s", async (mode) => {
    const condition = new SharedCondition(makeLock());
    const flag = new SharedEvent();
    const waits = threads.runOnAll("waitForFlag", condition, mode, flag);
    for (const set of [false, true]) {
      using _ = await condition.acquire();
      if (set) flag.set();
      condition.notifyAll();
    }
    expect(await waits).toEqual([true, true, true]);
  });

  it("test_waitfor_timeout: returns the predicate's last value on a timeout", async () => {
    const condition = new SharedCondition(makeLock());
    await condition.acquire();
    expect(await condition.waitFor(() => 0, 2)).toBe(0);
    expect(condition.waitForSync(() => "", 2)).toBe("");
    expect(condition.waitForSync(() => "at once", 0)).toBe("at once");
    condition.release();
  });
});

describe("a SharedCondition", () => {
  it("releases a SharedRLock completely while it waits, and restores its depth", async () => {
    const lock = new SharedRLock();
    const condition = new SharedCondition(lock);
    await lock.acquire();
    await lock.acquire();
    const wait = condition.wait();
    expect(await threads.at(0).run("tryAcquire", lock)).toBe(true);
    const notifies = threads.at(0).run("notifyAndRelease", condition);
    expect(await wait).toBe(true);
    await notifies;
    expect(lock.toString()).toMatch(/count=2>$/);
  });
});

describe("a SharedEvent", () => {
  it.each(modes)(
    "test_notify: wakes all waiting threads, and does not block later ones, %s",
    async (mode) => {
      const event = new SharedEvent();
      const waits = threads.runOnAll("waitForEvent", event, mode);
      event.set();
      expect(await waits).toEqual([true, true, true]);
      expect(await threads.runOnAll("waitForEvent", event, mode)).toEqual([true, true, true]);
    },
  );

  it.each(modes)("test_timeout: returns false on a timeout, %s", async (mode) => {
    const event = new SharedEvent();
    expect(await threads.runOnAll("waitForEvent", event, mode, 0)).toEqual([false, false, false]);
    expect(await threads.runOnAll("waitForEvent", event, mode, 3)).toEqual([false, false, false]);
    event.set();
    expect(await threads.runOnAll("waitForEvent", event, mode, 3)).toEqual([true, true, true]);
  });
});

// SharedLock and SharedRLock, alone and through a SharedCondition: the cases of CPython's lock_tests for all locks,
// then for each kind, between OS threads.
// @module-tag slow-platform

import { afterAll, describe, expect, it } from "vitest";
import { ValueError } from "../../../src/threading/index.ts";
import {
  SharedCondition,
  SharedEvent,
  SharedLock,
  SharedQueue,
  SharedRLock,
} from "../../../src/threading/os/index.ts";
import { modes } from "./commands.ts";
import { TestThreads } from "./test-threads.ts";

const kinds: readonly [name: string, make: () => SharedLock | SharedRLock | SharedCondition][] = [
  ["SharedLock", () => new SharedLock()],
  ["SharedRLock", () => new SharedRLock()],
  ["SharedCondition", () => new SharedCondition()],
  ["SharedCondition of a SharedRLock", () => new SharedCondition(new SharedRLock())],
];

const threads = new TestThreads(3);
afterAll(() => threads.end());

describe.each(kinds)("a %s", (_, make) => {
  it("test_acquire_release: is acquired and released", async () => {
    const lock = make();
    expect(lock.locked()).toBe(false);
    await lock.acquire();
    expect(lock.locked()).toBe(true);
    lock.release();
    lock.acquireSync();
    expect(lock.locked()).toBe(true);
    lock.release();
    expect(lock.locked()).toBe(false);
  });

  it("test_try_acquire_contended: tryAcquire returns false while another thread holds it", async () => {
    const lock = make();
    expect(lock.tryAcquire()).toBeTruthy();
    expect(await threads.at(0).run("tryAcquire", lock)).toBe(false);
    lock.release();
    expect(await threads.at(0).run("tryAcquire", lock)).toBe(true);
    expect(lock.tryAcquire()).toBe(false);
    await threads.at(0).run("release", lock);
  });

  it.each(modes)(
    "test_acquire_contended: blocks all other threads until it is released, %s",
    async (mode) => {
      const lock = make();
      await lock.acquire();
      let ended = 0;
      const started = new SharedQueue<number>();
      const runs = threads.all.map(async (thread) => {
        await thread.run("acquireAndRelease", lock, mode, started);
        ended++;
      });
      for (let i = 0; i < 3; i++) await started.get();
      expect(ended).toBe(0);
      lock.release();
      await Promise.all(runs);
      expect(lock.locked()).toBe(false);
    },
  );

  it.each(modes)("is held by one thread at a time, %s", async (mode) => {
    const lock = make();
    expect(await threads.runOnAll("countOverlaps", lock, mode, new SharedEvent(), 300)).toEqual([
      0, 0, 0,
    ]);
    expect(lock.locked()).toBe(false);
  });

  it.each(modes)("test_timeout: acquire returns false on a timeout, %s", async (mode) => {
    const lock = make();
    await lock.acquire();
    expect(await threads.at(0).run("acquire", lock, mode, 5)).toBe(false);
    expect(await threads.at(0).run("acquire", lock, mode, 0)).toBe(false);
    lock.release();
    expect(lock.locked()).toBe(false);
    expect(await threads.at(0).run("acquire", lock, mode, 60_000)).toBe(true);
    await threads.at(0).run("release", lock);
  });

  it.each([-100, Number.NaN])("rejects a timeout of %d", async (timeoutMs) => {
    await expect(make().acquire(timeoutMs)).rejects.toThrow(ValueError);
    expect(() => make().acquireSync(timeoutMs)).toThrow("timeout value must be positive");
  });
});

describe("a SharedLock", () => {
  it("test_reacquire: cannot be acquired twice by one thread", async () => {
    expect(await threads.at(0).run("acquireTwice", new SharedLock(), "blocking")).toBe(false);
  });

  it("test_different_thread: can be released by any thread", async () => {
    const lock = new SharedLock();
    await lock.acquire();
    expect(lock.ownerDied).toBe(false);
    await threads.at(0).run("release", lock);
    expect(lock.locked()).toBe(false);
  });

  it("test_state_after_timeout: has no waiters left after a timeout", async () => {
    const lock = new SharedLock();
    await lock.acquire();
    expect(await lock.acquire(1)).toBe(false);
    expect(lock.acquireSync(1)).toBe(false);
    lock.release();
    expect(lock.locked()).toBe(false);
    expect(lock.tryAcquire()).toBeTruthy();
  });
});

describe("a SharedRLock", () => {
  it("test_reacquire: can be acquired again by its owner, and is free after as many releases", async () => {
    const lock = new SharedRLock();
    await lock.acquire();
    expect(lock.acquireSync(0)).toBeTruthy();
    lock.release();
    expect(await threads.at(0).run("tryAcquire", lock)).toBe(false);
    lock.release();
    expect(await threads.at(0).run("acquireTwice", lock, "blocking")).toBe(true);
    expect(lock.locked()).toBe(false);
  });

  it("test_release_unacquired: rejects a release by a thread that does not hold it", async () => {
    const lock = new SharedRLock();
    const message = "cannot release un-acquired lock";
    expect(() => lock.release()).toThrow(message);
    await lock.acquire();
    await expect(threads.at(0).run("release", lock)).rejects.toThrow(message);
    lock.release();
    expect(() => lock.release()).toThrow(message);
  });

  it("shows its depth in toString", async () => {
    const lock = new SharedRLock();
    expect(lock.toString()).toBe("<unlocked SharedRLock owner=none count=0>");
    await lock.acquire();
    await lock.acquire();
    expect(lock.toString()).toMatch(/^<locked SharedRLock owner=\d+ count=2>$/);
  });
});

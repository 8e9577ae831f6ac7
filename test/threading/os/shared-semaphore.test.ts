// SharedSemaphore and SharedBoundedSemaphore: the cases of CPython's lock_tests, between OS threads.
// @module-tag slow-platform

import { afterAll, describe, expect, it } from "vitest";
import { ValueError } from "../../../src/threading/index.ts";
import {
  SharedBoundedSemaphore,
  SharedEvent,
  SharedQueue,
  SharedSemaphore,
} from "../../../src/threading/os/index.ts";
import { modes } from "./commands.ts";
import { TestThreads } from "./test-threads.ts";

const kinds: readonly [
  name: string,
  make: (value?: number) => SharedSemaphore | SharedBoundedSemaphore,
][] = [
  ["SharedSemaphore", (value) => new SharedSemaphore(value)],
  ["SharedBoundedSemaphore", (value) => new SharedBoundedSemaphore(value)],
];

const threads = new TestThreads(3);
afterAll(() => threads.end());

describe.each(kinds)("a %s", (_, make) => {
  it("rejects a value that does not fit into 32 bits", () => {
    expect(() => make(2 ** 31)).toThrow(ValueError);
    expect(() => make(2 ** 31)).toThrow(
      "must be an integer from 0 to 2147483647, but got 2147483648",
    );
  });

  it("test_acquire, test_default_value: can be acquired as often as its value, once by default", async () => {
    const semaphore = make();
    await semaphore.acquire();
    expect(semaphore.tryAcquire()).toBe(false);
    semaphore.release();
    const two = make(2);
    two.acquireSync();
    await two.acquire();
    expect(await threads.runOnAll("tryAcquire", two)).toEqual([false, false, false]);
    two.release(2);
    expect([two.tryAcquire(), two.tryAcquire(), two.tryAcquire()].map(Boolean)).toEqual([
      true,
      true,
      false,
    ]);
  });

  it.each(modes)(
    "test_acquire_contended: admits as many threads as permits are released, %s",
    async (mode) => {
      const semaphore = make(2);
      await semaphore.acquire();
      await semaphore.acquire();
      const acquired = new SharedQueue<boolean>();
      const runs = threads.all.map(async (thread) => {
        await acquired.put(await thread.run("acquire", semaphore, mode));
      });
      expect(acquired.empty()).toBe(true);
      semaphore.release(2);
      expect([await acquired.get(), await acquired.get()]).toEqual([true, true]);
      expect(acquired.empty()).toBe(true);
      semaphore.release();
      await Promise.all(runs);
      expect(semaphore.tryAcquire()).toBe(false);
    },
  );

  it.each(modes)("of 1 is held by one thread at a time, %s", async (mode) => {
    expect(await threads.runOnAll("countOverlaps", make(1), mode, new SharedEvent(), 300)).toEqual([
      0, 0, 0,
    ]);
  });

  it.each(modes)("test_acquire_timeout: returns false on a timeout, %s", async (mode) => {
    const semaphore = make(1);
    await semaphore.acquire();
    expect(await threads.at(0).run("acquire", semaphore, mode, 3)).toBe(false);
    expect(await threads.at(0).run("acquire", semaphore, mode, 0)).toBe(false);
    expect(await threads.at(0).run("acquire", semaphore, mode, -1)).toBe(false);
    semaphore.release();
    expect(await threads.at(0).run("acquire", semaphore, mode, 60_000)).toBe(true);
  });
});

describe("a SharedBoundedSemaphore", () => {
  it("test_release_unacquired: cannot be released more often than it was acquired, by any thread", async () => {
    const semaphore = new SharedBoundedSemaphore(2);
    const message = "Semaphore released too many times";
    expect(() => semaphore.release()).toThrow(ValueError);
    await semaphore.acquire();
    expect(() => semaphore.release(2)).toThrow(message);
    await threads.at(0).run("release", semaphore);
    await expect(threads.at(0).run("release", semaphore)).rejects.toThrow(message);
    expect(semaphore.toString()).toBe("<SharedBoundedSemaphore: value=2/2>");
  });
});

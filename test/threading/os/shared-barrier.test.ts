// SharedBarrier: the cases of CPython's lock_tests, between OS threads.
// @module-tag slow-platform

import { afterAll, describe, expect, it } from "vitest";
import { BrokenBarrierError, ValueError } from "../../../src/threading/index.ts";
import { SharedBarrier } from "../../../src/threading/os/index.ts";
import { type Mode, modes } from "./commands.ts";
import { TestThreads } from "./test-threads.ts";

const threads = new TestThreads(3);
afterAll(() => threads.end());

/** Makes every thread wait at the barrier. Returns the number or the name of the error that each gets. */
function waitOnAll(barrier: SharedBarrier, mode: Mode, timeoutMs?: number): Promise<unknown>[] {
  return threads.all.map((thread) =>
    thread.run("waitAtBarrier", barrier, mode, timeoutMs).catch((error: Error) => error.name),
  );
}

const sorted = (numbers: unknown[]) => numbers.map(Number).sort((a, b) => a - b);

describe.each(modes)("a SharedBarrier, %s", (mode) => {
  it("test_barrier, test_wait_return: admits all threads once all have arrived, each with its number", async () => {
    const barrier = new SharedBarrier(4);
    for (let round = 0; round < 10; round++) {
      const others = waitOnAll(barrier, mode);
      const mine = await barrier.wait();
      expect(sorted([mine, ...(await Promise.all(others))])).toEqual([0, 1, 2, 3]);
      expect([barrier.nWaiting, barrier.broken]).toEqual([0, false]);
    }
  });

  it("test_abort: breaks for waiting threads and for later ones", async () => {
    const barrier = new SharedBarrier(5);
    const others = waitOnAll(barrier, mode);
    const mine = barrier.wait();
    barrier.abort();
    await expect(mine).rejects.toThrow(BrokenBarrierError);
    expect(await Promise.all(others)).toEqual(Array(3).fill("BrokenBarrierError"));
    expect([barrier.nWaiting, barrier.broken]).toEqual([0, true]);
    await expect(barrier.wait()).rejects.toThrow("the barrier is broken");
    expect(() => barrier.waitSync()).toThrow(BrokenBarrierError);
  });

  it("test_abort_and_reset: can be used again once it is reset", async () => {
    const barrier = new SharedBarrier(3);
    barrier.abort();
    expect(await Promise.all(waitOnAll(barrier, mode))).toEqual(
      Array(3).fill("BrokenBarrierError"),
    );
    barrier.reset();
    expect(sorted(await Promise.all(waitOnAll(barrier, mode)))).toEqual([0, 1, 2]);
  });

  it("test_timeout: breaks when a thread does not arrive in time", async () => {
    const barrier = new SharedBarrier(4);
    expect(await Promise.all(waitOnAll(barrier, mode, 5))).toEqual(
      Array(3).fill("BrokenBarrierError"),
    );
    expect(barrier.broken).toBe(true);
  });

  it("test_default_timeout: uses its own timeout by default", async () => {
    const barrier = new SharedBarrier(4, 5);
    expect(await Promise.all(waitOnAll(barrier, mode))).toEqual(
      Array(3).fill("BrokenBarrierError"),
    );
  });
});

describe("a SharedBarrier", () => {
  it("test_single_thread: never blocks with a single party", async () => {
    const barrier = new SharedBarrier(1);
    expect(await barrier.wait()).toBe(0);
    expect(barrier.waitSync()).toBe(0);
  });

  it.each([-1, 1.5])("rejects a timeout of %d ms", (timeoutMs) => {
    expect(() => new SharedBarrier(2, timeoutMs)).toThrow(ValueError);
  });
});

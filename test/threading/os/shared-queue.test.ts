// SharedQueue: the cases of CPython's test_queue for Queue, between OS threads.

import { afterAll, describe, expect, it } from "vitest";
import { ValueError } from "../../../src/threading/index.ts";
import { CannotCrossError, SharedLock, SharedQueue } from "../../../src/threading/os/index.ts";
import { modes } from "./commands.ts";
import { TestThreads } from "./test-threads.ts";

const threads = new TestThreads(2);
afterAll(() => threads.end());

describe("a SharedQueue", () => {
  it("test_basic: returns values in order, and reports its length", async () => {
    const queue = new SharedQueue<number>(3);
    expect([queue.empty(), queue.full(), queue.qsize(), queue.maxsize]).toEqual([
      true,
      false,
      0,
      3,
    ]);
    await queue.put(111);
    queue.putSync(333);
    queue.putNowait(222);
    expect([queue.empty(), queue.full(), queue.qsize()]).toEqual([false, true, 3]);
    expect(queue.toString()).toBe("<SharedQueue: qsize=3 of 3>");
    expect([await queue.get(), queue.getSync(), queue.getNowait()]).toEqual([111, 333, 222]);
    expect(queue.empty()).toBe(true);
  });

  it("holds any number of values without a maxsize", async () => {
    const queue = new SharedQueue<unknown>();
    const lock = new SharedLock();
    const values = [undefined, null, -0, Number.NaN, 2n ** 80n, "é€", { a: [new Map([[1, 2]])] }];
    for (let i = 0; i < 1000; i++) for (const value of values) queue.putNowait(value);
    expect([queue.qsize(), queue.full()]).toEqual([7000, false]);
    for (let i = 0; i < 1000; i++) {
      for (const value of values) expect(queue.getNowait()).toStrictEqual(value);
    }
    queue.putNowait({ lock });
    expect(queue.getNowait()).toEqual({ lock });
  });

  it.each(modes)("test_failing: makes put wait for room, and get for a value, %s", async (mode) => {
    const queue = new SharedQueue<number>(1);
    const get = threads.at(0).run("get", queue, mode);
    await threads.at(1).run("put", queue, mode, 7);
    expect(await get).toBe(7);
    await queue.put(1);
    const put = threads.at(0).run("put", queue, mode, 2);
    expect([await queue.get(), await queue.get()]).toEqual([1, 2]);
    await put;
  });

  it.each(modes)("throws Full and Empty on a timeout, %s", async (mode) => {
    const queue = new SharedQueue<number>(1);
    await expect(threads.at(0).run("get", queue, mode, 5)).rejects.toMatchObject({ name: "Empty" });
    await queue.put(1);
    await expect(threads.at(0).run("put", queue, mode, 2, 5)).rejects.toMatchObject({
      name: "Full",
    });
    expect(queue.qsize()).toBe(1);
  });

  it.each([-1, Number.NaN])(
    "test_negative_timeout_raises_exception: rejects %d",
    async (timeoutMs) => {
      const queue = new SharedQueue<number>(1);
      await expect(queue.put(1, timeoutMs)).rejects.toThrow(ValueError);
      await expect(queue.get(timeoutMs)).rejects.toThrow("'timeout' must be a non-negative number");
      expect(() => queue.putSync(1, timeoutMs)).toThrow(ValueError);
      expect(() => queue.getSync(timeoutMs)).toThrow(ValueError);
      expect(queue.empty()).toBe(true);
    },
  );

  it.each(modes)("test_queue_join: join waits until all values are processed, %s", async (mode) => {
    const queue = new SharedQueue<number | null>(3);
    const sums = threads.runOnAll("sum", queue, mode);
    for (let i = 0; i < 200; i++) await queue.put(i);
    await queue.join();
    expect(queue.empty()).toBe(true);
    await queue.put(null);
    await queue.put(null);
    queue.joinSync();
    expect((await sums).reduce((a, b) => a + b)).toBe(19_900);
  });

  it.each(modes)("join does not return before the last taskDone, %s", async (mode) => {
    const queue = new SharedQueue<number>();
    await queue.put(1);
    let joined = false;
    const join = threads
      .at(0)
      .run("joinQueue", queue, mode)
      .then(() => {
        joined = true;
      });
    await threads.at(1).run("get", queue, mode);
    expect(joined).toBe(false);
    queue.taskDone();
    await join;
  });

  it("rejects a value that cannot be sent, and stays empty", async () => {
    const queue = new SharedQueue<unknown>();
    await expect(queue.put(() => {})).rejects.toThrow(CannotCrossError);
    expect(() => queue.putNowait({ deep: [Symbol("no")] })).toThrow("value.deep[0]");
    expect(queue.empty()).toBe(true);
  });

  it.each([0.5, Number.NaN, 2 ** 31])("rejects a maxsize of %d", (maxsize) => {
    expect(() => new SharedQueue(maxsize)).toThrow(ValueError);
  });
});

describe("a SharedQueue that is shut down", () => {
  it.each(modes)(
    "test_shutdown_get, test_shutdown_put: fails waiting threads, %s",
    async (mode) => {
      const empty = new SharedQueue<number>();
      const get = threads.at(0).run("get", empty, mode);
      empty.shutdown();
      await expect(get).rejects.toMatchObject({ name: "ShutDown" });
      const full = new SharedQueue<number>(1);
      await full.put(1);
      const put = threads.at(0).run("put", full, mode, 2);
      full.shutdown();
      await expect(put).rejects.toMatchObject({ name: "ShutDown" });
      expect(full.getNowait()).toBe(1);
    },
  );

  it.each(modes)(
    "test_shutdown_immediate_join: drops its values, which count as processed, %s",
    async (mode) => {
      const queue = new SharedQueue<string>();
      await queue.put("unread");
      await queue.put("x".repeat(1000));
      const join = threads.at(0).run("joinQueue", queue, mode);
      queue.shutdown({ immediate: true });
      await join;
      expect(queue.empty()).toBe(true);
    },
  );
});

// The cases of CPython's test_concurrent_futures that hold for both executors.

import { afterAll, describe, expect, it } from "vitest";
import {
  asCompleted,
  CancelledError,
  Empty,
  Executor,
  FIRST_COMPLETED,
  Future,
  getIdent,
  NotCallableError,
  RuntimeError,
  sleep,
  ThreadPoolExecutor,
  TimeoutError,
  ValueError,
  wait,
} from "../../../src/threading/index.ts";
import {
  ProcessPoolExecutor,
  type ProcessPoolOptions,
  SharedBarrier,
  SharedEvent,
  SharedQueue,
} from "../../../src/threading/os/index.ts";
import { resultsOf } from "../futures.ts";
import * as calls from "./calls.ts";

const slow = { tags: "slow-platform" };

describe.each<
  [string, new <I extends readonly unknown[]>(options?: ProcessPoolOptions<I>) => Executor]
>([
  ["ThreadPoolExecutor", ThreadPoolExecutor],
  ["ProcessPoolExecutor", ProcessPoolExecutor],
])("a %s", (_, Pool) => {
  const mainIdent = getIdent();
  // Shared by the tests that do not shut it down, because workers take a while to start.
  const pool = new Pool({ maxWorkers: 2 });
  afterAll(() => pool.shutdown());

  it("is an Executor, and its calls are Futures", () => {
    expect(pool).toBeInstanceOf(Executor);
    expect(pool.submit(calls.multiply, 1, 2)).toBeInstanceOf(Future);
    expect(() => pool.submit("call" as never)).toThrow(NotCallableError);
  });

  it("calls the function and returns its result", async () => {
    const future = pool.submit(calls.multiply, 2, 8);
    expect(await future.result()).toBe(16);
    expect(future.done()).toBe(true);
    const values = [undefined, null, -0, 2n ** 70n, "é", [new Map([[1, new Set([2])]])]];
    const futures = values.map((value) => pool.submit(calls.resolveTo, value));
    expect(await Promise.all(futures.map((each) => each.result()))).toEqual(values);
  });

  it("throws an error of this package with its class", async () => {
    await expect(pool.submit(calls.getNowait, new SharedQueue()).result()).rejects.toThrow(Empty);
  });

  it("runs maxWorkers calls at the same time, each with its own ident", async () => {
    const barrier = new SharedBarrier(2);
    const idents = await resultsOf(pool.map(calls.identAtBarrier, [barrier, barrier]));
    expect(new Set([mainIdent, ...idents]).size).toBe(3);
  });

  it("map makes no call without arguments", async () => {
    expect(await resultsOf(pool.map(calls.resolveTo, []))).toEqual([]);
    expect(await resultsOf(pool.map(calls.initializerArgument))).toEqual([]);
  });

  it("map throws on a timeout, and cancels calls that have not begun", slow, async () => {
    const own = new Pool({ maxWorkers: 1 });
    const [begun, event] = [new SharedQueue<number>(), new SharedEvent()];
    const results = own.map(calls.putAndWait, [begun, begun], [1, 2], [event, event], {
      timeoutMs: 1,
    });
    expect(await begun.get()).toBe(1);
    await expect(results.next()).rejects.toThrow(TimeoutError);
    event.set();
    await own.shutdown();
    expect(begun.empty()).toBe(true);
  });

  it("map returns the results in order, and throws the first error in its place", async () => {
    const results: number[] = [];
    for await (const n of pool.map(calls.multiply, [1, 2, 3], [4, 5, 6, 7])) results.push(n);
    expect(results).toEqual([4, 10, 18]);
    const failing = pool.map(calls.fail, ["first", "second"]);
    await expect(failing.next()).rejects.toThrow("first");
  });

  it("cancels a waiting call, but not a running one", async () => {
    const begun = new SharedQueue<number>();
    const event = new SharedEvent();
    const futures = [1, 2, 3].map((n) => pool.submit(calls.putAndWait, begun, n, event));
    const running = [await begun.get(), await begun.get()];
    expect(new Set(running)).toEqual(new Set([1, 2]));
    expect(futures.map((each) => each.running())).toEqual([true, true, false]);
    expect(futures.map((each) => each.cancel())).toEqual([false, false, true]);
    await expect(futures[2]?.result()).rejects.toThrow(CancelledError);
    event.set();
    expect(await Promise.all(futures.slice(0, 2).map((each) => each.result()))).toEqual([1, 2]);
    expect(begun.empty()).toBe(true);
  });

  it("wait and asCompleted support its futures", async () => {
    const begun = new SharedQueue<number>();
    const event = new SharedEvent();
    const late = pool.submit(calls.putAndWait, begun, 7, event);
    const fast = pool.submit(calls.multiply, 3, 3);
    const first = await wait([late, fast], { returnWhen: FIRST_COMPLETED });
    expect([...first.done]).toEqual([fast]);
    event.set();
    const results = new Set<number>();
    for await (const future of asCompleted([late, fast])) results.add(await future.result());
    expect(results).toEqual(new Set([7, 9]));
  });

  it("rejects calls after its shutdown", async () => {
    const own = new Pool({ maxWorkers: 1 });
    await own.shutdown();
    expect(() => own.submit(calls.multiply, 2, 5)).toThrow(RuntimeError);
    expect(() => own.submit(calls.multiply, 2, 5)).toThrow(
      "cannot schedule new futures after shutdown",
    );
    await own.shutdown();
  });

  it("finishes all submitted calls before shutdown returns", slow, async () => {
    const own = new Pool({ maxWorkers: 1 });
    const futures = [1, 2, 3].map((n) => own.submit(calls.multiply, n, n));
    await own.shutdown();
    expect(futures.every((each) => each.done())).toBe(true);
    expect(await Promise.all(futures.map((each) => each.result()))).toEqual([1, 4, 9]);
  });

  it("cancels calls that have not begun with `cancelFutures: true`", slow, async () => {
    const own = new Pool({ maxWorkers: 1 });
    const begun = new SharedQueue<number>();
    const event = new SharedEvent();
    const first = own.submit(calls.putAndWait, begun, 1, event);
    const second = own.submit(calls.multiply, 2, 2);
    await begun.get();
    await own.shutdown({ wait: false, cancelFutures: true });
    expect(second.cancelled()).toBe(true);
    expect(first.running()).toBe(true);
    event.set();
    await own.shutdown();
    expect(await first.result()).toBe(1);
  });

  it("accepts no calls from the callbacks of those that its shutdown cancels", slow, async () => {
    const own = new Pool({ maxWorkers: 1 });
    const [begun, event] = [new SharedQueue<number>(), new SharedEvent()];
    const first = own.submit(calls.putAndWait, begun, 4, event);
    await begun.get();
    const refused = new Promise((resolve) => {
      own.submit(calls.multiply, 2, 3).addDoneCallback(() => {
        try {
          resolve(own.submit(calls.multiply, 2, 4));
        } catch (error) {
          resolve(error);
        }
      });
    });
    const ended = own.shutdown({ cancelFutures: true });
    event.set();
    await ended;
    expect(await refused).toBeInstanceOf(RuntimeError);
    expect(await first.result()).toBe(4);
  });

  it("waits for async callbacks in its shutdown, unless one of them calls it", slow, async () => {
    const own = new Pool({ maxWorkers: 1 });
    const saved: number[] = [];
    for (const n of [1, 2]) {
      own.submit(calls.multiply, n, 2).addDoneCallback(async (future) => {
        const result = await future.result();
        await own.shutdown();
        await sleep(5);
        saved.push(result);
      });
    }
    await own.shutdown();
    expect(new Set(saved)).toEqual(new Set([2, 4]));
  });

  it("calls its initializer on each worker before its first call", slow, async () => {
    await using own = new Pool({
      maxWorkers: 1,
      initializer: calls.initialize,
      initargs: ["argument"],
    });
    expect(await own.submit(calls.initializerArgument).result()).toBe("argument");
  });

  it.each([0, -1, 1.5, Number.NaN, Number.POSITIVE_INFINITY])(
    "rejects %d workers",
    (maxWorkers) => {
      expect(() => new Pool({ maxWorkers })).toThrow(ValueError);
      expect(() => new Pool({ maxWorkers })).toThrow(
        `${maxWorkers < 1 ? "max_workers must be greater than 0" : "maxWorkers must be a positive integer"}, but got ${maxWorkers}`,
      );
    },
  );

  it("rejects an initializer that is not a function", () => {
    expect(() => new Pool({ initializer: 1 as never })).toThrow(NotCallableError);
  });

  it("map with a buffersize reads an endless iterable only as results are taken, and closes it", async () => {
    let read = 0;
    const numbers = (function* () {
      for (;;) yield ++read;
    })();
    const results = pool.map(calls.resolveTo, numbers, { buffersize: 3 });
    expect(read).toBe(3);
    for await (const n of results) {
      expect(read).toBe(Number(n) + 3);
      if (n === 5) break;
    }
    expect(numbers.next().done).toBe(true);
  });

  it("map delivers the submitted calls before the error of submitting another", slow, async () => {
    const own = new Pool();
    const results = own.map(calls.resolveTo, [1, 2], { buffersize: 1 });
    await own.shutdown();
    expect((await results.next()).value).toBe(1);
    await expect(results.next()).rejects.toThrow(RuntimeError);
  });

  it.each([0, -1, 1.5])("map refuses a buffersize of %d", (buffersize) => {
    expect(() => new Pool().map(calls.resolveTo, [1], { buffersize })).toThrow(ValueError);
  });
});

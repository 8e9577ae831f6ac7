// wait and asCompleted: the cases of CPython's test_concurrent_futures, on a pool of five threads.

import { describe, expect, it } from "vitest";
import {
  ALL_COMPLETED,
  asCompleted,
  Event,
  FIRST_COMPLETED,
  FIRST_EXCEPTION,
  type Future,
  monotonic,
  sleep,
  ThreadPoolExecutor,
  TimeoutError,
  ValueError,
  wait,
} from "../../src/threading/index.ts";
import { onSchedules } from "./bunch.ts";
import { cancelled, failed, notified, pending, resultsOf, running, successful } from "./futures.ts";

const mul = (a: number, b: number) => a * b;
const divide = (_a: number, _b: number): number => {
  throw new RangeError("division by zero");
};
const sleepAndThrow = async (ms: number): Promise<never> => {
  await sleep(ms);
  throw new Error("this is an exception");
};

function withPool(test: (pool: ThreadPoolExecutor) => Promise<void>): () => Promise<void> {
  return onSchedules(async () => {
    await using pool = new ThreadPoolExecutor({ maxWorkers: 5 });
    await test(pool);
  });
}

const set = <T>(...values: T[]): Set<T> => new Set(values);

describe("wait", () => {
  it(
    "returns when the first future has completed",
    withPool(async (pool) => {
      const [withdrawn, quick, slow] = [
        cancelled(),
        pool.submit(mul, 21, 2),
        pool.submit(sleep, 1500),
      ];
      const { done, notDone } = await wait([withdrawn, quick, slow], {
        returnWhen: FIRST_COMPLETED,
      });
      expect(done).toEqual(set(quick));
      expect(notDone).toEqual(set<Future<unknown>>(withdrawn, slow));
    }),
  );

  it(
    "returns at once if a future has already completed",
    withPool(async (pool) => {
      const [withdrawn, completed, slow] = [notified(), successful(), pool.submit(sleep, 1500)];
      const start = monotonic();
      const { done, notDone } = await wait([withdrawn, completed, slow], {
        returnWhen: FIRST_COMPLETED,
      });
      expect(monotonic() - start).toBe(0);
      expect(done).toEqual(set<Future<unknown>>(withdrawn, completed));
      expect(notDone).toEqual(set(slow));
    }),
  );

  it(
    "returns when the first future has failed",
    withPool(async (pool) => {
      const quick = pool.submit(mul, 2, 21);
      const failing = pool.submit(sleepAndThrow, 1500);
      const slow = pool.submit(sleep, 3000);
      const { done, notDone } = await wait([quick, failing, slow], { returnWhen: FIRST_EXCEPTION });
      expect(done).toEqual(set<Future<unknown>>(quick, failing));
      await expect(failing.result()).rejects.toThrow("this is an exception");
      expect(notDone).toEqual(set(slow));
    }),
  );

  it(
    "with FIRST_EXCEPTION, ignores successful and cancelled futures",
    withPool(async (pool) => {
      const completed = [successful(), cancelled(), notified()];
      const failing = pool.submit(divide, 21, 0);
      const slow = pool.submit(sleep, 1500);
      const { done, notDone } = await wait<Future<unknown>>([...completed, failing, slow], {
        returnWhen: FIRST_EXCEPTION,
      });
      expect(done).toEqual(set<Future<unknown> | undefined>(completed[0], completed[2], failing));
      await expect(failing.result()).rejects.toThrow(RangeError);
      expect(notDone).toEqual(set<Future<unknown> | undefined>(completed[1], slow));
    }),
  );

  it(
    "returns at once if a future has already failed",
    withPool(async (pool) => {
      const [completed, slow] = [failed(), pool.submit(sleep, 2000)];
      const { done, notDone } = await wait([completed, slow], { returnWhen: FIRST_EXCEPTION });
      expect(done).toEqual(set(completed));
      expect(notDone).toEqual(set(slow));
    }),
  );

  it(
    "with FIRST_EXCEPTION, returns when all have completed if none has failed",
    withPool(async (pool) => {
      const both = [pool.submit(mul, 1, 2), pool.submit(sleep, 20)];
      const { done } = await wait<Future<unknown>>(both, { returnWhen: FIRST_EXCEPTION });
      expect(done.size).toBe(2);
    }),
  );

  it(
    "returns when all futures have completed",
    withPool(async (pool) => {
      const all = [
        successful(),
        notified(),
        failed(),
        pool.submit(divide, 2, 0),
        pool.submit(mul, 2, 21),
      ];
      for (const options of [{}, { returnWhen: ALL_COMPLETED }] as const) {
        const { done, notDone } = await wait(all, options);
        expect(done).toEqual(new Set(all));
        expect(notDone).toEqual(set());
      }
      await expect(all[3]?.result()).rejects.toThrow(RangeError);
    }),
  );

  it(
    "returns the completed futures on a timeout",
    withPool(async (pool) => {
      const quick = pool.submit(mul, 6, 7);
      const slow = pool.submit(sleep, 6000);
      const completed = [notified(), failed(), successful()];
      const start = monotonic();
      const { done, notDone } = await wait<Future<unknown>>([...completed, quick, slow], {
        timeoutMs: 5000,
      });
      expect(monotonic() - start).toBe(5000);
      expect(done).toEqual(set<Future<unknown>>(...completed, quick));
      expect(notDone).toEqual(set(slow));
    }),
  );

  it(
    "ignores duplicates, and returns at once without futures",
    withPool(async (pool) => {
      const future = pool.submit(mul, 6, 7);
      const { done } = await wait([future, future, future]);
      expect(done).toEqual(set(future));
      for (const returnWhen of [FIRST_COMPLETED, FIRST_EXCEPTION, ALL_COMPLETED] as const) {
        expect((await wait([], { returnWhen })).done.size).toBe(0);
      }
    }),
  );

  it(
    "returns all of many futures that complete at once",
    withPool(async (pool) => {
      const event = new Event();
      const futures = Array.from({ length: 100 }, () => pool.submit(() => event.wait()));
      event.set();
      expect((await wait(futures)).done.size).toBe(100);
    }),
  );

  it("rejects an unknown condition", async () => {
    for (const returnWhen of ["SOMETIMES", "toString"]) {
      const waiting = wait([], { returnWhen: returnWhen as typeof ALL_COMPLETED });
      await expect(waiting).rejects.toThrow(ValueError);
      await expect(waiting).rejects.toThrow(`Invalid return condition: ${returnWhen}`);
    }
  });
});

describe("asCompleted", () => {
  it(
    "returns all futures, the completed ones first",
    withPool(async (pool) => {
      const completed = [notified(), failed(), successful()];
      const recent = [pool.submit(mul, 2, 21), pool.submit(mul, 7, 6)];
      const got = await resultsOf(asCompleted([...recent, ...completed]));
      expect(got.slice(0, 3)).toEqual(completed);
      expect(new Set(got)).toEqual(new Set([...completed, ...recent]));
    }),
  );

  it(
    "returns futures in the order in which they complete",
    withPool(async (pool) => {
      const delays = [300, 100, 200];
      const futures = delays.map((ms) =>
        pool.submit(async () => {
          await sleep(ms);
          return ms;
        }),
      );
      const got = await resultsOf(asCompleted(futures));
      expect(await Promise.all(got.map((future) => future.result()))).toEqual([100, 200, 300]);
    }),
  );

  it(
    "throws on a timeout, after the futures that completed in time",
    withPool(async (pool) => {
      const completed = [notified(), failed(), successful()];
      const quick = pool.submit(sleep, 10);
      const slow = pool.submit(sleep, 2000);
      for (const [timeoutMs, inTime] of [
        [0, completed],
        [1000, [...completed, quick]],
      ] as const) {
        const got: unknown[] = [];
        const loop = async () => {
          for await (const future of asCompleted<Future<unknown>>([...completed, quick, slow], {
            timeoutMs,
          })) {
            got.push(future);
          }
        };
        await expect(loop()).rejects.toThrow(TimeoutError);
        expect(got).toEqual(inTime);
      }
    }),
  );

  it("throws an error with the number of unfinished futures", async () => {
    const futures = [notified(), pending(), running(), successful()];
    await expect(resultsOf(asCompleted(futures, { timeoutMs: 0 }))).rejects.toThrow(
      "2 (of 4) futures unfinished",
    );
  });

  it(
    "returns duplicates once, from any iterable",
    withPool(async (pool) => {
      const future = pool.submit(sleep, 2000);
      const thrice = function* () {
        for (let i = 0; i < 3; i++) yield future;
      };
      expect(await resultsOf(asCompleted(thrice()))).toEqual([future]);
    }),
  );

  it(
    "supports concurrent calls of next",
    withPool(async (pool) => {
      const results = asCompleted([pool.submit(sleep, 10)]);
      const [first, second] = await Promise.all([results.next(), results.next()]);
      expect([first.done, second.done]).toEqual([false, true]);
    }),
  );

  it(
    "can be left by break",
    withPool(async (pool) => {
      const futures = [pool.submit(sleep, 10), pool.submit(sleep, 20)];
      for await (const future of asCompleted(futures)) {
        expect(future).toBe(futures[0]);
        break;
      }
      await wait(futures);
    }),
  );
});

// Condition: the cases of CPython's lock_tests, with both kinds of lock.

import { describe, expect, it } from "vitest";
import {
  Condition,
  Lock,
  monotonic,
  RLock,
  RuntimeError,
  sleep,
  withLock,
} from "../../src/threading/index.ts";
import { Bunch, onSchedules, othersBlocked } from "./bunch.ts";
import { local, shared, type Variant } from "./variants.ts";

const kinds: readonly [name: string, make: () => Lock | RLock, variant: Variant][] = [
  ["Condition of a Lock", () => new Lock(), local],
  ["Condition of an RLock", () => new RLock(), local],
  ["SharedCondition of a SharedLock", () => new shared.Lock(), shared],
  ["SharedCondition of a SharedRLock", () => new shared.RLock(), shared],
];

describe.each(kinds)("a %s", (_, makeLock, variant) => {
  it(
    "acquires and releases the lock it was given",
    variant.run(async () => {
      const lock = makeLock();
      const condition = new variant.Condition(lock);
      await condition.acquire();
      expect(lock.locked()).toBe(true);
      condition.release();
      expect(lock.locked()).toBe(false);
      {
        using _ = await condition.acquire();
        expect(lock.locked()).toBe(true);
      }
      expect(lock.locked()).toBe(false);
    }),
  );

  it(
    "rejects wait and notify without the lock",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      await expect(condition.wait()).rejects.toThrow(RuntimeError);
      await expect(condition.wait()).rejects.toThrow("cannot wait on un-acquired lock");
      expect(() => condition.notify()).toThrow("cannot notify on un-acquired lock");
      expect(() => condition.notifyAll()).toThrow("cannot notify on un-acquired lock");
      await expect(condition.waitFor(() => false)).rejects.toThrow(
        "cannot wait on un-acquired lock",
      );
    }),
  );

  it(
    "does not remember a notify that wakes no thread",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      await condition.acquire();
      condition.notify();
      condition.notifyAll();
      expect(await condition.wait(10)).toBe(false);
      condition.release();
    }),
  );

  it(
    "waits for a predicate, and calls it with the lock held",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      let state = 0;
      const bunch = new Bunch(1, async () => {
        using _ = await condition.acquire();
        const found = await condition.waitFor(() => {
          expect(condition.locked()).toBe(true);
          return state === 4 && "four";
        });
        expect(found).toBe("four");
        expect(state).toBe(4);
      });
      for (let i = 0; i < 4; i++) {
        await othersBlocked();
        using _ = await condition.acquire();
        state++;
        condition.notify();
      }
      await bunch.join();
    }),
  );

  it(
    "stops waiting for a predicate on a timeout, however often it is notified",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      const start = monotonic();
      const bunch = new Bunch(1, async () => {
        using _ = await condition.acquire();
        expect(await condition.waitFor(() => false, 100)).toBe(false);
        expect(monotonic() - start).toBe(100);
      });
      for (let i = 0; i < 3; i++) {
        await new Bunch(1, async () => {
          await othersBlocked();
          using _ = await condition.acquire();
          condition.notify();
        }).join();
      }
      await bunch.join();
    }),
  );

  it(
    "calls the predicate once more after a timeout",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      using _ = await condition.acquire();
      const start = monotonic();
      expect(await condition.waitFor(() => monotonic() - start >= 100, 100)).toBe(true);
    }),
  );

  it(
    "awaits the result of an async predicate",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      let ready = false;
      const bunch = new Bunch(1, async () => {
        using _ = await condition.acquire();
        const found: string | false = await condition.waitFor(async () => ready && "ready");
        expect(found).toBe("ready");
        expect(ready).toBe(true);
      });
      await othersBlocked();
      await new Bunch(1, async () => {
        using _ = await condition.acquire();
        ready = true;
        condition.notify();
      }).join();
      await bunch.join();
    }),
  );

  it(
    "does not wait if the predicate is already true",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      expect(await condition.waitFor(() => 42)).toBe(42);
    }),
  );
});

// A SharedRLock does not keep Threads apart, so os/shared-condition.test.ts contends for it with OS threads.
describe.each(kinds.slice(0, -1))("a contended %s", (_, makeLock, variant) => {
  it(
    "wakes the given number of threads, longest waiting first, once the lock is free",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      let phase = 0;
      const first: number[] = [];
      const second: number[] = [];
      const bunch = new Bunch(5, async () => {
        for (const results of [first, second]) {
          using _ = await condition.acquire();
          expect(await condition.wait()).toBe(true);
          results.push(phase);
        }
      });
      const notify = async (notifying: () => void) => {
        await othersBlocked();
        await condition.acquire();
        notifying();
        await othersBlocked();
        phase++;
        condition.release();
        await othersBlocked();
      };
      await notify(() => condition.notify(3));
      expect([first, second]).toEqual([[1, 1, 1], []]);
      await notify(() => condition.notify(5));
      expect([first, second]).toEqual([
        [1, 1, 1, 2, 2],
        [2, 2, 2],
      ]);
      await notify(() => condition.notifyAll());
      expect(second).toEqual([2, 2, 2, 3, 3]);
      await bunch.join();
    }),
  );

  it(
    "returns false on a timeout, with the lock held",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      await new Bunch(5, async () => {
        await condition.acquire();
        const start = monotonic();
        expect(await condition.wait(500)).toBe(false);
        expect(monotonic() - start).toBe(500);
        condition.release();
      }).join();
    }),
  );

  it(
    "waits for the lock after a timeout",
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      const bunch = new Bunch(1, async () => {
        using _ = await condition.acquire();
        const start = monotonic();
        expect(await condition.wait(10)).toBe(false);
        expect(monotonic() - start).toBeGreaterThanOrEqual(100);
      });
      await othersBlocked();
      await condition.acquire();
      await sleep(100);
      expect(bunch.finished).toEqual([]);
      condition.release();
      await bunch.join();
    }),
  );

  it(
    "can share its lock with another condition",
    variant.run(async () => {
      const lock = makeLock();
      const [notEmpty, notFull] = [new variant.Condition(lock), new variant.Condition(lock)];
      const buffer: number[] = [];
      const got: number[] = [];
      const producer = new Bunch(1, async () => {
        for (let i = 0; i < 10; i++) {
          using _ = await lock.acquire();
          await notFull.waitFor(() => buffer.length < 2);
          buffer.push(i);
          notEmpty.notify();
        }
      });
      const consumer = new Bunch(1, async () => {
        for (let i = 0; i < 10; i++) {
          using _ = await lock.acquire();
          await notEmpty.waitFor(() => buffer.length > 0);
          got.push(buffer.shift() as number);
          notFull.notify();
        }
      });
      await producer.join();
      await consumer.join();
      expect(got).toEqual([0, 1, 2, 3, 4, 5, 6, 7, 8, 9]);
    }),
  );

  it.each([0, -1])("releases the lock for a moment with a timeout of %d", (timeoutMs) =>
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      await condition.acquire();
      let turns = 0;
      const bunch = new Bunch(1, async () => {
        using _ = await condition.acquire();
        turns++;
      });
      await othersBlocked();
      expect(await condition.wait(timeoutMs)).toBe(false);
      expect(turns).toBe(1);
      condition.release();
      await bunch.join();
    })(),
  );

  it.each([
    [0, 0],
    [1 - 2 ** 32, 0],
    [1.5, 2],
    [2 ** 32, 3],
  ])("notify(%d) wakes %d of three threads", (n, woken) =>
    variant.run(async () => {
      const condition = new variant.Condition(makeLock());
      const bunch = new Bunch(3, () => withLock(condition, () => condition.wait(10)));
      await othersBlocked();
      await withLock(condition, () => condition.notify(n));
      await othersBlocked();
      expect(bunch.finished).toHaveLength(woken);
      await bunch.join();
    })(),
  );
});

describe("a Condition", () => {
  it(
    "makes an RLock by default",
    onSchedules(async () => {
      const condition = new Condition();
      await condition.acquire();
      await condition.acquire();
      condition.release();
      condition.release();
      expect(condition.locked()).toBe(false);
    }),
  );

  it(
    "releases an RLock completely while it waits, and restores its depth",
    onSchedules(async () => {
      const lock = new RLock();
      const condition = new Condition(lock);
      await lock.acquire();
      await lock.acquire();
      await lock.acquire();
      const bunch = new Bunch(1, async () => {
        using _ = await lock.acquire();
        condition.notify();
      });
      expect(await condition.wait()).toBe(true);
      expect(lock.toString()).toContain("count=3");
      for (let i = 0; i < 3; i++) lock.release();
      expect(lock.locked()).toBe(false);
      await bunch.join();
    }),
  );

  it(
    "rejects notify from a thread that does not hold its RLock",
    onSchedules(async () => {
      const condition = new Condition();
      await condition.acquire();
      await new Bunch(1, async () => {
        expect(() => condition.notify()).toThrow(RuntimeError);
        await expect(condition.wait()).rejects.toThrow(RuntimeError);
      }).join();
      condition.release();
    }),
  );

  it(
    "shows its lock and the number of waiters in toString",
    onSchedules(async () => {
      const condition = new Condition(new Lock());
      expect(condition.toString()).toBe("<Condition(<unlocked Lock>, 0)>");
      const bunch = new Bunch(2, async () => {
        using _ = await condition.acquire();
        await condition.wait();
      });
      await othersBlocked();
      expect(condition.toString()).toBe("<Condition(<unlocked Lock>, 2)>");
      await condition.acquire();
      condition.notifyAll();
      condition.release();
      await bunch.join();
    }),
  );
});

// Lock and RLock, alone and through a Condition: the cases of CPython's lock_tests for all locks, then for each
// kind.

import { describe, expect, it } from "vitest";
import {
  Condition,
  Event,
  Lock,
  monotonic,
  RLock,
  RuntimeError,
  ValueError,
} from "../../src/threading/index.ts";
import { Bunch, onSchedules, othersBlocked } from "./bunch.ts";
import { local, shared, type Variant, variants } from "./variants.ts";

interface Acquirable {
  acquire: Lock["acquire"];
  tryAcquire: Lock["tryAcquire"];
  release(): void;
  locked(): boolean;
}

type Kind = [name: string, make: () => Acquirable, variant: Variant];

/** The locks that keep Threads apart. */
const exclusive: readonly Kind[] = [
  ["Lock", () => new Lock(), local],
  ["RLock", () => new RLock(), local],
  ["Condition, whose lock is an RLock", () => new Condition(), local],
  ["Condition of a Lock", () => new Condition(new Lock()), local],
  ["SharedLock", () => new shared.Lock(), shared],
  ["SharedCondition", () => new shared.Condition(), shared],
];

const kinds: readonly Kind[] = [
  ...exclusive,
  ["SharedRLock", () => new shared.RLock(), shared],
  ["SharedCondition of a SharedRLock", () => new shared.Condition(new shared.RLock()), shared],
];

describe.each(kinds)("a %s", (_, make, variant) => {
  it(
    "is acquired and released",
    variant.run(async () => {
      const lock = make();
      expect(lock.locked()).toBe(false);
      await lock.acquire();
      expect(lock.locked()).toBe(true);
      lock.release();
      expect(lock.locked()).toBe(false);
    }),
  );

  it(
    "is released at the end of a `using` block, even after an error",
    variant.run(async () => {
      const lock = make();
      const block = async (error?: Error) => {
        using _ = await lock.acquire();
        expect(lock.locked()).toBe(true);
        if (error !== undefined) throw error;
      };
      await block();
      expect(lock.locked()).toBe(false);
      await expect(block(new TypeError("in the block"))).rejects.toThrow("in the block");
      expect(lock.locked()).toBe(false);
    }),
  );

  it.each([-100, Number.NaN])("rejects a timeout of %d", async (timeoutMs) => {
    await expect(make().acquire(timeoutMs)).rejects.toThrow(ValueError);
    await expect(make().acquire(timeoutMs)).rejects.toThrow("timeout value must be positive");
  });

  it(
    "rejects a release while it is unlocked",
    variant.run(async () => {
      const lock = make();
      expect(() => lock.release()).toThrow(RuntimeError);
      await lock.acquire();
      lock.release();
      expect(() => lock.release()).toThrow(RuntimeError);
      expect(lock.tryAcquire()).toBeTruthy();
    }),
  );
});

describe.each(exclusive)("a contended %s", (_, make, variant) => {
  it(
    "tryAcquire returns false while another thread holds it",
    variant.run(async () => {
      const lock = make();
      expect(lock.tryAcquire()).toBeTruthy();
      await new Bunch(1, () => expect(lock.tryAcquire()).toBe(false)).join();
      lock.release();
      await new Bunch(1, () => {
        expect(lock.tryAcquire()).toBeTruthy();
        lock.release();
      }).join();
    }),
  );

  it(
    "blocks all other threads until it is released",
    variant.run(async () => {
      const lock = make();
      await lock.acquire();
      const bunch = new Bunch(5, async () => {
        await lock.acquire();
        lock.release();
      });
      await othersBlocked();
      expect(bunch.finished).toEqual([]);
      lock.release();
      await bunch.join();
      expect(bunch.finished).toHaveLength(5);
    }),
  );

  it(
    "is held by one thread at a time",
    variant.run(async () => {
      const lock = make();
      let inside = 0;
      let total = 0;
      await new Bunch(5, async () => {
        for (let i = 0; i < 4; i++) {
          using _ = await lock.acquire();
          expect(++inside).toBe(1);
          await othersBlocked();
          inside--;
          total++;
        }
      }).join();
      expect(total).toBe(20);
    }),
  );

  it(
    "returns false on a timeout",
    variant.run(async () => {
      const lock = make();
      await lock.acquire();
      await new Bunch(1, async () => {
        const start = monotonic();
        expect(await lock.acquire(500)).toBe(false);
        expect(monotonic() - start).toBe(500);
      }).join();
      lock.release();
      await new Bunch(1, () => expect(lock.tryAcquire()).toBeTruthy()).join();
    }),
  );

  it(
    "is acquired as soon as it is free, within the timeout",
    variant.run(async () => {
      const lock = make();
      const start = monotonic();
      expect(await lock.acquire(5000)).toBeTruthy();
      expect(monotonic() - start).toBe(0);
      const bunch = new Bunch(1, async () => expect(await lock.acquire(5000)).toBeTruthy());
      await othersBlocked();
      lock.release();
      await bunch.join();
      expect(monotonic() - start).toBeLessThan(5000);
    }),
  );

  it(
    "does not wait with a timeout of 0, and waits without limit with Infinity",
    variant.run(async () => {
      const lock = make();
      await lock.acquire();
      const bunch = new Bunch(1, async () => {
        expect(await lock.acquire(0)).toBe(false);
        expect(await lock.acquire(Number.POSITIVE_INFINITY)).toBeTruthy();
      });
      await othersBlocked();
      expect(bunch.finished).toEqual([]);
      lock.release();
      await bunch.join();
    }),
  );

  it(
    "goes to the thread that has waited longest",
    variant.run(async () => {
      const lock = make();
      await lock.acquire();
      const order: number[] = [];
      const bunches: Bunch[] = [];
      for (let i = 0; i < 4; i++) {
        bunches.push(
          new Bunch(1, async () => {
            using _ = await lock.acquire();
            order.push(i);
          }),
        );
        await othersBlocked();
      }
      lock.release();
      for (const bunch of bunches) await bunch.join();
      expect(order).toEqual([0, 1, 2, 3]);
    }),
  );
});

describe.each(variants)("%sLock", (prefix, variant) => {
  it(
    "cannot be acquired twice by one thread",
    variant.run(async () => {
      const lock = new variant.Lock();
      const phases: string[] = [];
      const bunch = new Bunch(1, async () => {
        await lock.acquire();
        phases.push("once");
        await lock.acquire();
        phases.push("twice");
      });
      await othersBlocked();
      expect(phases).toEqual(["once"]);
      lock.release();
      await bunch.join();
      expect(phases).toEqual(["once", "twice"]);
    }),
  );

  it(
    "can be released by any thread",
    variant.run(async () => {
      const lock = new variant.Lock();
      await lock.acquire();
      await new Bunch(1, () => lock.release()).join();
      expect(lock.locked()).toBe(false);
    }),
  );

  it(
    "stays locked after a timeout, with no waiters left",
    variant.run(async () => {
      const lock = new variant.Lock();
      await lock.acquire();
      expect(await lock.acquire(10)).toBe(false);
      lock.release();
      expect(lock.locked()).toBe(false);
      expect(lock.tryAcquire()).toBeTruthy();
    }),
  );

  it("has Python's error messages, and its repr in toString", async () => {
    const lock = new variant.Lock();
    expect(() => lock.release()).toThrow("release unlocked lock");
    expect(lock.toString()).toBe(`<unlocked ${prefix}Lock>`);
    await lock.acquire();
    expect(lock.toString()).toBe(`<locked ${prefix}Lock>`);
  });
});

describe("an RLock", () => {
  it(
    "can be acquired again by its owner, and is free after as many releases",
    onSchedules(async () => {
      const lock = new RLock();
      const tryOnOtherThread = async () => {
        let got = false;
        await new Bunch(1, () => {
          got = lock.tryAcquire() !== false;
          if (got) lock.release();
        }).join();
        return got;
      };
      await lock.acquire();
      expect(await lock.acquire(0)).toBeTruthy();
      lock.release();
      expect(lock.tryAcquire()).toBeTruthy();
      lock.release();
      expect(await tryOnOtherThread()).toBe(false);
      lock.release();
      expect(await tryOnOtherThread()).toBe(true);
    }),
  );

  it(
    "rejects a release by a thread that does not hold it",
    onSchedules(async () => {
      const lock = new RLock();
      const done = new Event();
      const bunch = new Bunch(1, async () => {
        await lock.acquire();
        await done.wait();
        lock.release();
      });
      await othersBlocked();
      expect(() => lock.release()).toThrow(RuntimeError);
      expect(() => lock.release()).toThrow("cannot release un-acquired lock");
      done.set();
      await bunch.join();
    }),
  );

  it(
    "stays with its owner across awaits of every kind",
    onSchedules(async () => {
      const lock = new RLock();
      const acquireNested = async (depth: number): Promise<number> => {
        using _ = await lock.acquire();
        await Promise.resolve();
        await othersBlocked();
        return depth === 0 ? 0 : 1 + (await acquireNested(depth - 1));
      };
      await new Bunch(3, async () => expect(await acquireNested(3)).toBe(3)).join();
      expect(lock.locked()).toBe(false);
    }),
  );

  it(
    "shows its owner and depth in toString",
    onSchedules(async () => {
      const lock = new RLock();
      expect(lock.toString()).toBe("<unlocked RLock owner=none count=0>");
      await new Bunch(1, async () => {
        await lock.acquire();
        await lock.acquire();
        expect(lock.toString()).toMatch(/^<locked RLock owner=Thread-1 .*count=2>$/);
        lock.release();
        lock.release();
      }).join();
      await lock.acquire();
      expect(lock.toString()).toBe("<locked RLock owner=MainThread count=1>");
    }),
  );
});

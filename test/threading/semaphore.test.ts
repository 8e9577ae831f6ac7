// Semaphore and BoundedSemaphore: the cases of CPython's lock_tests for both, then for each.

import { describe, expect, it } from "vitest";
import { monotonic, type Semaphore, ValueError } from "../../src/threading/index.ts";
import { Bunch, othersBlocked } from "./bunch.ts";
import { local, shared, variants } from "./variants.ts";

describe.each([
  ["Semaphore", local.Semaphore, local],
  ["BoundedSemaphore", local.BoundedSemaphore, local],
  ["SharedSemaphore", shared.Semaphore, shared],
  ["SharedBoundedSemaphore", shared.BoundedSemaphore, shared],
])("a %s", (_, Kind, variant) => {
  it.each([-1, Number.MIN_SAFE_INTEGER, 1.5, Number.NaN])(
    "rejects an initial value of %d",
    (value) => {
      expect(() => new Kind(value)).toThrow(ValueError);
      expect(() => new Kind(value)).toThrow(
        new RegExp(
          `semaphore initial value must be ${value < 0 ? ">= 0" : ".*integer.*"}, but got ${value}`,
        ),
      );
    },
  );

  it(
    "can be acquired as often as its value",
    variant.run(async () => {
      const semaphore = new Kind(2);
      await semaphore.acquire();
      await semaphore.acquire();
      expect(semaphore.tryAcquire()).toBe(false);
      semaphore.release();
      expect(semaphore.tryAcquire()).toBeTruthy();
    }),
  );

  it(
    "has the value 1 by default",
    variant.run(async () => {
      const semaphore = new Kind();
      await semaphore.acquire();
      const bunch = new Bunch(1, async () => {
        await semaphore.acquire();
        semaphore.release();
      });
      await othersBlocked();
      expect(bunch.finished).toEqual([]);
      semaphore.release();
      await bunch.join();
    }),
  );

  it.each([
    [
      "one by one",
      (semaphore: Semaphore, n: number) => {
        for (let i = 0; i < n; i++) semaphore.release();
      },
    ],
    ["at once", (semaphore: Semaphore, n: number) => semaphore.release(n)],
  ])("admits as many threads as permits are released, %s", (_how, release) =>
    variant.run(async () => {
      const semaphore = new Kind(7);
      await semaphore.acquire();
      let phase = 0;
      const results: number[] = [];
      const bunch = new Bunch(10, async () => {
        for (let i = 0; i < 2; i++) {
          expect(await semaphore.acquire()).toBeTruthy();
          results.push(phase);
        }
      });
      const phases = (...counts: number[]) => counts.flatMap((n, p) => Array<number>(n).fill(p));
      await othersBlocked();
      expect(results).toEqual(phases(6));
      phase = 1;
      release(semaphore, 7);
      await othersBlocked();
      expect(results).toEqual(phases(6, 7));
      phase = 2;
      release(semaphore, 6);
      await othersBlocked();
      expect(results).toEqual(phases(6, 7, 6));
      expect(semaphore.tryAcquire()).toBe(false);
      semaphore.release();
      await bunch.join();
    })(),
  );

  it(
    "tryAcquire returns false once the value is 0",
    variant.run(async () => {
      const semaphore = new Kind(4);
      await semaphore.acquire();
      const results: boolean[] = [];
      await new Bunch(5, () => {
        results.push(semaphore.tryAcquire() !== false, semaphore.tryAcquire() !== false);
      }).join();
      expect(results.filter(Boolean)).toHaveLength(3);
      expect(results).toHaveLength(10);
    }),
  );

  it(
    "returns false on a timeout",
    variant.run(async () => {
      const semaphore = new Kind(2);
      expect(await semaphore.acquire(5)).toBeTruthy();
      expect(await semaphore.acquire(5)).toBeTruthy();
      expect(await semaphore.acquire(5)).toBe(false);
      semaphore.release();
      expect(await semaphore.acquire(5)).toBeTruthy();
      const start = monotonic();
      expect(await semaphore.acquire(500)).toBe(false);
      expect(monotonic() - start).toBe(500);
      expect(await semaphore.acquire(0)).toBe(false);
      expect(await semaphore.acquire(-1)).toBe(false);
      expect(monotonic() - start).toBe(500);
    }),
  );

  it(
    "is released at the end of a `using` block, even after an error",
    variant.run(async () => {
      const semaphore = new Kind(2);
      const block = async (error?: Error) => {
        using _outer = await semaphore.acquire();
        using _inner = await semaphore.acquire();
        expect(semaphore.tryAcquire()).toBe(false);
        if (error !== undefined) throw error;
      };
      await block();
      await expect(block(new TypeError("in the block"))).rejects.toThrow("in the block");
      expect(semaphore.tryAcquire()).toBeTruthy();
      expect(semaphore.tryAcquire()).toBeTruthy();
      expect(semaphore.tryAcquire()).toBe(false);
    }),
  );

  it.each([0, -1, 0.5])("rejects releasing %d permits", (n) => {
    expect(() => new Kind().release(n)).toThrow(ValueError);
  });
});

describe.each(variants)("%sSemaphore", (prefix, variant) => {
  it(
    "can exceed its initial value",
    variant.run(async () => {
      const semaphore = new variant.Semaphore(1);
      semaphore.release();
      await semaphore.acquire();
      await semaphore.acquire();
      expect(semaphore.tryAcquire()).toBe(false);
    }),
  );

  it("has Python's error message for an invalid release", () => {
    expect(() => new variant.Semaphore().release(0)).toThrow("n must be one or more, but got 0");
  });

  it("shows its value in toString", async () => {
    const semaphore = new variant.Semaphore(3);
    expect(semaphore.toString()).toBe(`<${prefix}Semaphore: value=3>`);
    await semaphore.acquire();
    expect(semaphore.toString()).toBe(`<${prefix}Semaphore: value=2>`);
    semaphore.release(2);
    expect(semaphore.toString()).toBe(`<${prefix}Semaphore: value=4>`);
  });
});

describe.each(variants)("%sBoundedSemaphore", (prefix, variant) => {
  it(
    "cannot exceed its initial value",
    variant.run(async () => {
      const semaphore = new variant.BoundedSemaphore();
      expect(() => semaphore.release()).toThrow(ValueError);
      await semaphore.acquire();
      semaphore.release();
      expect(() => semaphore.release()).toThrow(
        "Semaphore released too many times: 1 + 1 is more than 1",
      );
      expect(semaphore.tryAcquire()).toBeTruthy();
    }),
  );

  it(
    "can be acquired and released by different threads",
    variant.run(async () => {
      for (let limit = 1; limit < 10; limit++) {
        const semaphore = new variant.BoundedSemaphore(limit);
        await new Bunch(limit, () => semaphore.acquire()).join();
        await new Bunch(limit, () => semaphore.release()).join();
        expect(() => semaphore.release()).toThrow(ValueError);
      }
    }),
  );

  it("rejects a release of several permits if only some of them fit", async () => {
    const semaphore = new variant.BoundedSemaphore(3);
    await semaphore.acquire();
    expect(() => semaphore.release(2)).toThrow(ValueError);
    expect(semaphore.toString()).toBe(`<${prefix}BoundedSemaphore: value=2/3>`);
  });
});

// Barrier: the cases of CPython's lock_tests, and slow actions.

import { describe, expect, it } from "vitest";
import {
  Barrier,
  BrokenBarrierError,
  Event,
  monotonic,
  NotCallableError,
  RuntimeError,
  sleep,
  ValueError,
} from "../../src/threading/index.ts";
import { Bunch, onSchedules, othersBlocked } from "./bunch.ts";
import { shared, variants } from "./variants.ts";

const N = 5;

describe.each(variants)("%sBarrier", (prefix, variant) => {
  it.each([1, 10])("is passed in lockstep, %d times in a row", (passes) =>
    variant.run(async () => {
      const barrier = new variant.Barrier(N);
      const [before, after]: [true[], true[]] = [[], []];
      await new Bunch(N, async () => {
        for (let pass = 0; pass < passes; pass++) {
          before.push(true);
          expect(after).toHaveLength(pass * N);
          await barrier.wait();
          after.push(true);
          expect(before).toHaveLength((pass + 1) * N);
          await barrier.wait();
        }
        expect(barrier.nWaiting).toBe(0);
        expect(barrier.broken).toBe(false);
      }).join();
    })(),
  );

  it(
    "returns a different number to each thread",
    variant.run(async () => {
      const barrier = new variant.Barrier(N);
      const indexes: number[] = [];
      await new Bunch(N, async () => indexes.push(await barrier.wait())).join();
      expect(new Set(indexes)).toEqual(new Set([0, 1, 2, 3, 4]));
    }),
  );

  it(
    "stays broken after an abort",
    variant.run(async () => {
      const barrier = new variant.Barrier(N);
      const outcomes: string[] = [];
      await new Bunch(N, async () => {
        const index = await barrier.wait();
        if (index === 2) {
          barrier.abort();
          return;
        }
        outcomes.push(await barrier.wait().then(() => "passed", String));
      }).join();
      expect(outcomes).toEqual(Array(N - 1).fill("BrokenBarrierError: the barrier is broken"));
      expect(barrier.broken).toBe(true);
    }),
  );

  it(
    "throws in waiting threads when it is reset, and can be used again",
    variant.run(async () => {
      const barrier = new variant.Barrier(N);
      const outcomes: string[] = [];
      let passed = 0;
      await new Bunch(N, async () => {
        const index = await barrier.wait();
        if (index === 2) {
          while (barrier.nWaiting < N - 1) await othersBlocked();
          barrier.reset();
        } else {
          outcomes.push(await barrier.wait().then(() => "passed", String));
        }
        await barrier.wait();
        passed++;
      }).join();
      expect(outcomes).toEqual(Array(N - 1).fill("BrokenBarrierError: the barrier is broken"));
      expect(passed).toBe(N);
    }),
  );

  it(
    "can be used again when it is reset after an abort",
    variant.run(async () => {
      const barrier = new variant.Barrier(N);
      barrier.abort();
      await expect(barrier.wait()).rejects.toThrow(BrokenBarrierError);
      barrier.reset();
      expect(barrier.broken).toBe(false);
      await new Bunch(N, () => barrier.wait()).join();
    }),
  );

  it(
    "breaks for all threads when one times out",
    variant.run(async () => {
      const barrier = new variant.Barrier(N);
      await new Bunch(N, async () => {
        const index = await barrier.wait();
        if (index === 2) await sleep(1000);
        await expect(barrier.wait(500)).rejects.toThrow(BrokenBarrierError);
      }).join();
      expect(barrier.broken).toBe(true);
    }),
  );

  it(
    "uses its own timeout for waits without one",
    variant.run(async () => {
      const barrier = new variant.Barrier(2, undefined, 100);
      const start = monotonic();
      await expect(barrier.wait()).rejects.toThrow(BrokenBarrierError);
      expect(monotonic() - start).toBe(100);
    }),
  );

  it.each(variant === shared ? [0] : [0, -1])(
    "breaks at once with a timeout of %d, unless all threads have arrived",
    async (timeoutMs) => {
      const barrier = new variant.Barrier(1, undefined, timeoutMs);
      expect(await barrier.wait()).toBe(0);
      await expect(new variant.Barrier(2, undefined, timeoutMs).wait()).rejects.toThrow(
        BrokenBarrierError,
      );
    },
  );

  it(
    "never blocks with a single party",
    variant.run(async () => {
      const barrier = new variant.Barrier(1);
      expect(await barrier.wait()).toBe(0);
      expect(await barrier.wait()).toBe(0);
    }),
  );

  it(
    "counts the waiting threads",
    variant.run(async () => {
      const barrier = new variant.Barrier(3);
      expect(barrier.toString()).toBe(`<${prefix}Barrier: waiters=0/3>`);
      const bunch = new Bunch(2, () => barrier.wait());
      await othersBlocked();
      expect(barrier.nWaiting).toBe(2);
      expect(barrier.toString()).toBe(`<${prefix}Barrier: waiters=2/3>`);
      expect(await barrier.wait()).toBe(2);
      await bunch.join();
      barrier.abort();
      expect(barrier.toString()).toBe(`<${prefix}Barrier: broken>`);
    }),
  );

  it.each([0, -1, 1.5, Number.NaN])("rejects %d parties", (parties) => {
    expect(() => new variant.Barrier(parties)).toThrow(ValueError);
    expect(() => new variant.Barrier(parties)).toThrow(
      new RegExp(`parties must be ${parties < 1 ? ">= 1" : ".*integer.*"}, but got ${parties}`),
    );
  });
});

// A SharedBarrier has no action.
describe("a Barrier", () => {
  it(
    "of one party runs a slow action for one thread after another",
    onSchedules(async () => {
      let [running, actions] = [0, 0];
      const barrier = new Barrier(1, async () => {
        expect(++running).toBe(1);
        await sleep(10);
        running--;
        actions++;
      });
      const indexes: number[] = [];
      await new Bunch(4, async () => indexes.push(await barrier.wait())).join();
      expect(indexes).toEqual([0, 0, 0, 0]);
      expect(actions).toBe(4);
    }),
  );

  it(
    "calls its action once, before any thread resumes",
    onSchedules(async () => {
      let calls = 0;
      const barrier = new Barrier(N, () => calls++);
      await new Bunch(N, async () => {
        await barrier.wait();
        expect(calls).toBe(1);
      }).join();
    }),
  );

  it(
    "finishes a slow action before the next round begins",
    onSchedules(async () => {
      const finish = new Event();
      let acting = 0;
      const barrier = new Barrier(2, async () => {
        acting++;
        await finish.wait();
        acting--;
      });
      const rounds: number[] = [];
      const bunch = new Bunch(2, async () => {
        await barrier.wait();
        expect(acting).toBe(0);
        rounds.push(1);
      });
      await othersBlocked();
      const late = new Bunch(2, async () => {
        await barrier.wait();
        rounds.push(2);
      });
      await othersBlocked();
      expect([acting, rounds, barrier.nWaiting]).toEqual([1, [], 0]);
      finish.set();
      await bunch.join();
      await late.join();
      expect(rounds).toEqual([1, 1, 2, 2]);
    }),
  );

  it(
    "breaks when its action fails, and the last thread to arrive throws the error",
    onSchedules(async () => {
      const barrier = new Barrier(N, () => {
        throw new RangeError("in the action");
      });
      const outcomes: unknown[] = [];
      await new Bunch(N, async () => {
        await barrier.wait().catch((error: unknown) => outcomes.push(error));
      }).join();
      expect(outcomes.filter((error) => error instanceof RangeError)).toHaveLength(1);
      expect(outcomes.filter((error) => error instanceof BrokenBarrierError)).toHaveLength(N - 1);
      expect(barrier.broken).toBe(true);
      await expect(barrier.wait()).rejects.toThrow(BrokenBarrierError);
    }),
  );

  it.each([
    ["aborted", (barrier: Barrier) => barrier.abort(), true],
    ["reset", (barrier: Barrier) => barrier.reset(), false],
  ])("lets no thread pass when it is %s while its action runs", (_, end, broken) =>
    onSchedules(async () => {
      const finish = new Event();
      const barrier = new Barrier(2, () => finish.wait());
      let rejected = 0;
      const bunch = new Bunch(2, async () => {
        await expect(barrier.wait()).rejects.toThrow(BrokenBarrierError);
        rejected++;
      });
      await othersBlocked();
      end(barrier);
      finish.set();
      await bunch.join();
      expect([rejected, barrier.broken]).toEqual([2, broken]);
    })(),
  );

  it(
    "does not break when a thread times out during the action",
    onSchedules(async () => {
      const barrier = new Barrier(2, () => sleep(100));
      const indexes: number[] = [];
      await new Bunch(2, async () => indexes.push(await barrier.wait(50))).join();
      expect(new Set(indexes)).toEqual(new Set([0, 1]));
      expect(barrier.broken).toBe(false);
    }),
  );

  it("rejects an action that is not a function", () => {
    expect(() => new Barrier(1, "act" as never)).toThrow(NotCallableError);
  });

  it("throws a subclass of RuntimeError", () => {
    expect(new BrokenBarrierError()).toBeInstanceOf(RuntimeError);
  });
});

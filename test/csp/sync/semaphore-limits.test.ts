// What a Semaphore has beyond Go's: `held`, `waiting`, `resize`, and the priorities of `withLock`.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { SharedSemaphore } from "../../../src/csp/parallel/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  background,
  type LockOptions,
  Mutex,
  Semaphore,
  SemaphoreSizeError,
  withCancel,
  withLock,
} from "../../../src/index.ts";
import { allBlocked, explore, simulate } from "../../../src/testing/index.ts";
import { spyOnWarnings } from "../../runtime/warnings.ts";
import { inGenerator } from "../pipeline/consumers.ts";

const generatorWithLock: typeof withLock = (...args) =>
  inGenerator(function* () {
    return yield* gen.withLock(...args);
  });

interface Call {
  readonly id: number;
  readonly weight: number;
  readonly priority: number;
}

/** The rules in their plainest form. */
class Model {
  readonly holders: Call[] = [];
  readonly waiters: Call[] = [];
  size: number;

  constructor(size: number) {
    this.size = size;
  }

  get held() {
    return this.holders.reduce((sum, { weight }) => sum + weight, 0);
  }

  serve() {
    this.waiters.sort((a, b) => b.priority - a.priority || a.id - b.id);
    for (const call of this.waiters.filter(({ weight }) => weight <= this.size)) {
      if (this.held + call.weight > this.size) return;
      this.waiters.splice(this.waiters.indexOf(call), 1);
      this.holders.push(call);
    }
  }
}

const stepsWith = (priority: fc.Arbitrary<number>) =>
  fc.array(
    fc.oneof(
      { weight: 4, arbitrary: fc.record({ weight: fc.integer({ min: 1, max: 4 }), priority }) },
      { weight: 2, arbitrary: fc.record({ release: fc.nat() }) },
      { weight: 1, arbitrary: fc.record({ cancel: fc.nat() }) },
      { weight: 1, arbitrary: fc.record({ resize: fc.nat(5) }) },
    ),
    { maxLength: 60, size: "max" },
  );

describe.each([withLock, generatorWithLock])("%o", (locked) => {
  it.each([
    ["without priorities", fc.constant(0)],
    ["with priorities", fc.integer({ min: -2, max: 3 })],
  ])("serves as the model does, %s", { tags: "slow" }, async (_name, priorities) => {
    const law = fc.property(fc.nat(3), stepsWith(priorities), (size, steps) =>
      simulate(1, async () => {
        const [slots, model] = [new Semaphore(size), new Model(size)];
        const running = new Set<number>();
        const ends: (() => void)[] = [];
        const begin = ({ id, weight, priority }: Call) => {
          const [ctx, cancel] = withCancel(background());
          ends[id] = cancel;
          const hold = async () => {
            running.add(id);
            await ctx.done().recv();
            running.delete(id);
          };
          locked(slots, hold, { ...ctx, weight, priority }).catch(() => {});
        };
        const endOneOf = (calls: Call[], index: number) => {
          for (const { id } of calls.splice(index % calls.length, 1)) ends[id]?.();
        };
        for (const [id, step] of steps.entries()) {
          if ("release" in step) endOneOf(model.holders, step.release);
          else if ("cancel" in step) endOneOf(model.waiters, step.cancel);
          else if ("resize" in step) slots.resize((model.size = step.resize));
          else {
            model.waiters.push({ id, ...step });
            begin({ id, ...step });
          }
          model.serve();
          await allBlocked();
          expect([running, slots.held, slots.waiting, slots.size]).toEqual([
            new Set(model.holders.map((call) => call.id)),
            model.held,
            model.waiters.length,
            model.size,
          ]);
        }
        for (const end of ends) end?.();
        await allBlocked();
      }),
    );
    await fc.assert(law, { numRuns: 100 });
  });

  it("serves a higher priority first on every schedule", () =>
    explore(30, async () => {
      const slots = new Semaphore(0);
      const order: number[] = [];
      const priorities = [0, Number.NEGATIVE_INFINITY, 2.5, Number.POSITIVE_INFINITY, -1];
      const calls = priorities.map((priority) =>
        locked(slots, () => order.push(priority), { priority }),
      );
      await allBlocked();
      slots.resize(1);
      await Promise.all(calls);
      expect(order).toEqual(priorities.toSorted((a, b) => b - a));
    }));

  it("ignores a priority that is not a number, such as that of a fetch", async () => {
    spyOnWarnings();
    const slots = new Semaphore(1);
    for (const priority of [Number.NaN, null, "high"])
      expect(await locked(slots, () => slots.held, { priority } as LockOptions)).toBe(1);
    expect(slots.held).toBe(0);
  });
});

it("acquire and tryAcquire have the priority 0", async () => {
  const slots = new Semaphore(2);
  await slots.acquire();
  const low = withLock(slots, () => "served", { weight: 2, priority: -1 });
  expect(slots.tryAcquire()).toBe(true);
  slots.release();
  const high = withLock(slots, () => "served", { weight: 2, priority: 1 });
  expect(slots.tryAcquire()).toBe(false);
  slots.release();
  expect(await Promise.all([low, high])).toEqual(["served", "served"]);
});

it("serves 100,000 waiters in the order of their priorities, through resizes and cancellations", {
  tags: "slow",
}, async () => {
  const count = 100_000;
  const slots = new Semaphore(0);
  const [ctx, cancel] = withCancel(background());
  const order: number[] = [];
  const calls = Array.from({ length: count }, (_, n) => {
    const priority = (n * 7919) % count;
    const run = () => {
      order.push(priority);
      for (const size of [0, 1]) slots.resize(size);
    };
    const signal = priority % 10 === 0 ? ctx.signal : undefined;
    return withLock(slots, run, { priority, signal }).catch(() => {});
  });
  slots.resize(1);
  cancel();
  await Promise.all(calls);
  const expected = Array.from({ length: count }, (_, n) => count - 1 - n).filter((n) => n % 10);
  expect([order.join(), slots.waiting]).toEqual([expected.join(), 0]);
});

it("reports waiters with priorities in a deadlock", async () => {
  const run = simulate(1, async () => {
    const slots = new Semaphore(1);
    await slots.acquire();
    await withLock(slots, () => {}, { priority: 1 });
  });
  await expect(run).rejects.toThrow("semaphore.Acquire on semaphore 1 (1 of 1 held)");
});

it.each([new Mutex(), new SharedSemaphore(1)])(
  "warns that a priority has no effect on %o",
  async (lock) => {
    const warn = spyOnWarnings();
    expect(await withLock(lock, () => "served", { priority: 1 })).toBe("served");
    expect(warn.mock.calls[0]?.[0]).toContain('the option "priority" is unknown');
  },
);

it("takes a signal with a priority of its own, such as a TaskSignal, for a signal", async () => {
  const signal = Object.assign(AbortSignal.abort("enough"), { priority: "background" });
  await expect(withLock(new Semaphore(1), () => {}, signal as AbortSignal)).rejects.toBe("enough");
});

it.each([-1, 1.5, Number.POSITIVE_INFINITY])("resize refuses %d, and keeps the size", (size) => {
  const slots = new Semaphore(2);
  expect(() => slots.resize(size)).toThrow(SemaphoreSizeError);
  expect(slots.size).toBe(2);
});

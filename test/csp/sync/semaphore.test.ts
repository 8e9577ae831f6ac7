// Semaphore, after golang.org/x/sync/semaphore's semaphore_test.go, with property-based tests.

import * as fc from "fast-check";
import { describe, expect, it, onTestFinished } from "vitest";
import { SharedSemaphore } from "../../../src/csp/parallel/index.ts";
import { acquire } from "../../../src/gen.ts";
import {
  chan,
  ReleasedMoreThanHeldError,
  Semaphore,
  SemaphoreSizeError,
  WaitGroup,
  WeightError,
} from "../../../src/index.ts";
import { thrownBy } from "../../runtime/steps.ts";
import { localAndShared, parked, settle, waitsOn } from "./kinds.ts";

const semaphores = localAndShared({ Semaphore }, { Semaphore: SharedSemaphore });

describe.each(semaphores)("Semaphore $of in $name goroutines", ({ run, Semaphore }) => {
  it("TestWeighted: concurrent requests of different weights leave everything free", () =>
    run(function* (w) {
      const n = 4;
      const sem = new Semaphore(n);
      const wg = new WaitGroup();
      let held = 0;
      for (let weight = 0; weight <= n; weight++) {
        wg.go(
          w.fn(function* (w) {
            for (let i = 0; i < 30; i++) {
              yield* w.acquire(sem, weight);
              held += weight;
              expect(held).toBeLessThanOrEqual(n);
              yield* w.gosched();
              held -= weight;
              sem.release(weight);
            }
          }),
        );
      }
      yield* w.wait(wg);
      expect(sem.tryAcquire(n)).toBe(true);
    }));

  it("TestWeightedTryAcquire: acquires if enough is free", () =>
    run(function* (w) {
      const sem = new Semaphore(2);
      yield* w.acquire(sem, 1);
      const tries = [sem.tryAcquire(1), sem.tryAcquire(1)];
      sem.release(2);
      tries.push(sem.tryAcquire(1));
      yield* w.acquire(sem, 1);
      tries.push(sem.tryAcquire(1));
      expect(tries).toEqual([true, false, true, false]);
    }));

  it("TestWeightedAcquire: waits until cancelled if not enough is free", () =>
    run(function* (w) {
      const sem = new Semaphore(2);
      // Go's test uses a timeout; this one cancels once it sees the goroutine wait.
      function* tryAcquire(weight: number) {
        const controller = new AbortController();
        const tries = chan<boolean>(1);
        w.go(function* (w) {
          try {
            yield* w.acquire(sem, weight, controller.signal);
            yield* w.send(tries, true);
          } catch {
            yield* w.send(tries, false);
          }
        });
        while (tries.len === 0 && waitsOn(sem) === 0) yield* w.gosched();
        controller.abort();
        return yield* w.recv(tries);
      }
      yield* w.acquire(sem, 1);
      const tries = [yield* tryAcquire(1), yield* tryAcquire(1)];
      sem.release(2);
      tries.push(yield* tryAcquire(1));
      yield* w.acquire(sem, 1);
      tries.push(yield* tryAcquire(1));
      expect(tries).toEqual([true, false, true, false]);
    }));

  it("TestWeightedDoesntBlockIfTooBig: a request for more than the size blocks no other", () =>
    run(function* (w) {
      const n = 2;
      const sem = new Semaphore(n);
      const controller = new AbortController();
      const outcomes = chan<unknown>();
      w.go(function* (w) {
        try {
          yield* w.acquire(sem, n + 1, controller.signal);
        } catch (error) {
          yield* w.send(outcomes, error);
        }
      });
      yield* parked(w, sem);
      const wg = new WaitGroup();
      for (let i = 0; i < n * 3; i++) {
        wg.go(
          w.fn(function* (w) {
            using _ = yield* w.acquire(sem);
            yield* w.gosched();
          }),
        );
      }
      yield* w.wait(wg);
      expect(sem.tryAcquire(n)).toBe(true);
      controller.abort("gave up");
      expect(yield* w.recv(outcomes)).toBe("gave up");
      sem.release(n);
      expect(sem.tryAcquire(n)).toBe(true);
    }));

  it("TestLargeAcquireDoesntStarve: small requests do not overtake a large one", () =>
    run(function* (w) {
      const n = 4;
      const sem = new Semaphore(n);
      const wg = new WaitGroup();
      let running = true;
      onTestFinished(() => {
        running = false;
      });
      for (let i = 0; i < n; i++) {
        yield* w.acquire(sem);
        wg.go(
          w.fn(function* (w) {
            while (running) {
              yield* w.gosched();
              sem.release();
              yield* w.acquire(sem);
            }
            sem.release();
          }),
        );
      }
      yield* w.acquire(sem, n);
      running = false;
      sem.release(n);
      yield* w.wait(wg);
      expect(sem.tryAcquire(n)).toBe(true);
    }));

  it("TestAllocCancelDoesntStarve: a cancelled request unblocks those behind it", () =>
    run(function* (w) {
      const sem = new Semaphore(10);
      const controller = new AbortController();
      const outcomes = chan<unknown>();
      yield* w.acquire(sem, 1);
      w.go(function* (w) {
        try {
          yield* w.acquire(sem, 10, controller.signal);
        } catch (error) {
          yield* w.send(outcomes, error);
        }
      });
      yield* parked(w, sem, 1);
      w.go(function* (w) {
        yield* w.acquire(sem, 1);
        yield* w.send(outcomes, "acquired");
      });
      yield* parked(w, sem, 2);
      controller.abort("gave up");
      const received = new Set([yield* w.recv(outcomes), yield* w.recv(outcomes)]);
      expect(received).toEqual(new Set(["gave up", "acquired"]));
      sem.release(2);
      expect(sem.tryAcquire(10)).toBe(true);
    }));

  it("TestWeightedAcquireCanceled: a cancelled request releases nothing", () =>
    run(function* (w) {
      const sem = new Semaphore(2);
      const controller = new AbortController();
      yield* w.acquire(sem, 1);
      w.go(function* (w) {
        yield* parked(w, sem);
        controller.abort("gave up");
        sem.release(1);
      });
      for (const weight of [2, 1]) {
        expect(yield* thrownBy(w.acquire(sem, weight, controller.signal))).toBe("gave up");
      }
      expect(sem.tryAcquire(2)).toBe(true);
      expect(sem.tryAcquire(1)).toBe(false);
    }));

  it("`using` releases what was acquired", () =>
    run(function* (w) {
      const sem = new Semaphore(3);
      {
        using permit = yield* w.acquire(sem, 2);
        expect(permit.weight).toBe(2);
        using one = yield* w.acquire(sem);
        expect(one.weight).toBe(1);
        expect(sem.tryAcquire(1)).toBe(false);
      }
      expect(sem.tryAcquire(3)).toBe(true);
    }));
});

describe.each([
  { of: "of one thread", Semaphore },
  { of: "that threads share", Semaphore: SharedSemaphore },
])("Semaphore $of", ({ Semaphore }) => {
  it("TestWeightedPanic: rejects releasing more than is held", () => {
    const sem = new Semaphore(1);
    expect(() => sem.release(1)).toThrow(ReleasedMoreThanHeldError);
    expect(() => sem.release(1)).toThrow("semaphore: released more than held");
    expect(sem.tryAcquire(1)).toBe(true);
    expect(() => sem.release(2)).toThrow(ReleasedMoreThanHeldError);
    expect(sem.tryAcquire(1)).toBe(false);
  });

  it.each([-1, 0.5, Number.NaN, Number.POSITIVE_INFINITY])("rejects the size %d", (size) => {
    expect(() => new Semaphore(size)).toThrow(SemaphoreSizeError);
  });

  it.each([-1, 0.5, Number.NaN])("rejects the weight %d", async (weight) => {
    const sem = new Semaphore(3);
    expect(() => sem.tryAcquire(weight)).toThrow(WeightError);
    expect(() => sem.release(weight)).toThrow(WeightError);
    expect(() => acquire(sem, weight)).toThrow(WeightError);
    await expect(sem.acquire(weight)).rejects.toThrow(WeightError);
    expect(sem.tryAcquire(3)).toBe(true);
  });
});

// ------------------------------------------------------------------------------------ properties

const SIZE = 5;
const step = fc.record({
  operation: fc.constantFrom("acquire", "acquire", "tryAcquire", "release", "cancel"),
  weight: fc.nat(SIZE),
  nth: fc.nat(5),
});

interface Request {
  readonly weight: number;
  readonly controller: AbortController;
}

/** A semaphore with its waiting and granted requests, as observed through promises. */
class Observed {
  readonly sem = new Semaphore(SIZE);
  readonly waiting: Request[] = [];
  readonly holding: Request[] = [];
  /** All requests by `acquire`, in order. */
  readonly order: Request[] = [];
  readonly acquired: Request[] = [];

  get held(): number {
    return this.holding.reduce((sum, { weight }) => sum + weight, 0);
  }

  perform(operation: string, weight: number, nth: number): void {
    if (operation === "acquire") this.acquire(weight);
    if (operation === "tryAcquire" && this.sem.tryAcquire(weight)) {
      this.holding.push({ weight, controller: new AbortController() });
    }
    if (operation === "release") {
      const [request] = this.holding.splice(nth % Math.max(1, this.holding.length), 1);
      if (request !== undefined) this.sem.release(request.weight);
    }
    if (operation === "cancel")
      this.waiting[nth % Math.max(1, this.waiting.length)]?.controller.abort();
  }

  acquire(weight: number): void {
    const request = { weight, controller: new AbortController() };
    this.waiting.push(request);
    this.order.push(request);
    const leave = () => void this.waiting.splice(this.waiting.indexOf(request), 1);
    this.sem.acquire(weight, request.controller.signal).then(
      () => {
        leave();
        this.holding.push(request);
        this.acquired.push(request);
      },
      () => leave(),
    );
  }
}

describe("Semaphore with random requests", () => {
  it("never exceeds its size, wakes waiters as soon as possible, and serves them in order", {
    tags: "slow",
  }, async () => {
    const steps = fc.array(step, { size: "max", maxLength: 60 });
    const property = fc.property(steps, async (steps) => {
      const semaphore = new Observed();
      for (const { operation, weight, nth } of steps) {
        semaphore.perform(operation, weight, nth);
        await settle();
        expect(semaphore.held).toBeLessThanOrEqual(SIZE);
        const [first = { weight: SIZE + 1 }] = semaphore.waiting;
        expect(semaphore.held + first.weight).toBeGreaterThan(SIZE);
      }
      const served = new Set(semaphore.acquired);
      expect(semaphore.acquired).toEqual(semaphore.order.filter((request) => served.has(request)));
      for (const { weight } of semaphore.holding) semaphore.sem.release(weight);
      for (const { controller } of semaphore.waiting.slice()) controller.abort();
    });
    await fc.assert(property, { numRuns: 300 });
  });
});

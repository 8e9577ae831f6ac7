// One cancellation starts none of the calls that wait under it, in whatever order it reaches them.
// @module-tag slow

import { describe, expect, it } from "vitest";
import { RateLimiter } from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  background,
  type Cancel,
  contextFromSignal,
  Mutex,
  RWMutex,
  Semaphore,
  withCancel,
  withLock,
} from "../../../src/index.ts";
import { allBlocked, explore } from "../../../src/testing/index.ts";
import { inGenerator } from "../pipeline/consumers.ts";

/** A queue in which a large request blocks the small ones behind it. */
interface Line {
  wait(isLarge: boolean, cancel?: Cancel): Promise<unknown>;
  /** Lets the large one go. */
  release(): void;
}

const semaphoreLine =
  (wait: (slots: Semaphore, weight: number, cancel?: Cancel) => Promise<unknown>) => (): Line => {
    const slots = new Semaphore(100);
    slots.tryAcquire(50);
    return {
      wait: (isLarge, cancel) => wait(slots, isLarge ? 80 : 10, cancel),
      release: () => slots.release(50),
    };
  };

const lines: Record<string, () => Line> = {
  Semaphore: semaphoreLine((slots, weight, cancel) => slots.acquire(weight, cancel)),
  "Semaphore with priorities": semaphoreLine((slots, weight, signal) =>
    withLock(slots, () => {}, { weight, priority: weight, signal: signal as AbortSignal }),
  ),
  "Semaphore in a generator": semaphoreLine((slots, weight, cancel) =>
    inGenerator(function* () {
      yield* gen.acquire(slots, weight, cancel);
    }),
  ),
  RWMutex: () => {
    const lock = new RWMutex();
    lock.tryRLock();
    return {
      wait: (isLarge, cancel) => (isLarge ? lock.lock(cancel) : lock.rLock(cancel)),
      release: () => lock.rUnlock(),
    };
  },
  RateLimiter: () => {
    const limiter = new RateLimiter(0, 100);
    limiter.allow(50);
    return {
      wait: (isLarge, cancel) => limiter.wait(isLarge ? 80 : 10, cancel),
      release: () => (limiter.perSecond = Number.POSITIVE_INFINITY),
    };
  },
};

const lockedLine = (lock: Mutex | RWMutex, small: Mutex | ReturnType<RWMutex["rLocker"]>): Line => {
  lock.tryLock();
  return {
    wait: (isLarge, cancel) => (isLarge ? lock : small).lock(cancel),
    release: () => lock.unlock(),
  };
};

const lockedLines: Record<string, () => Line> = {
  Mutex: (lock = new Mutex()) => lockedLine(lock, lock),
  "RWMutex that a writer holds": (lock = new RWMutex()) => lockedLine(lock, lock.rLocker()),
};

/** The ways in which a wait can depend on one signal. */
const descents: Record<string, (signal: AbortSignal) => Cancel> = {
  "the signal": (signal) => signal,
  "its context": (signal) => contextFromSignal(signal),
  "a child context": (signal) => withCancel(signal)[0],
  "the signal of a child context": (signal) => withCancel(signal)[0].signal,
};

async function queueUp(line: Line, cancels: (Cancel | undefined)[]): Promise<string[]> {
  const outcomes = cancels.map(() => "waits");
  for (const [n, cancel] of cancels.entries()) {
    line.wait(n === 0, cancel).then(
      () => (outcomes[n] = "started"),
      () => (outcomes[n] = "cancelled"),
    );
    await allBlocked();
  }
  return outcomes;
}

describe.each(Object.entries(lines))("a %s", (_name, makeLine) => {
  it.each(Object.entries(descents))(
    "serves only the others if the first waits under %s",
    async (_how, first) => {
      for (const second of Object.values(descents)) {
        await explore(2, async () => {
          const controller = new AbortController();
          const { signal } = controller;
          const [other] = withCancel(background());
          const outcomes = await queueUp(makeLine(), [
            first(signal),
            second(signal),
            other,
            second(signal),
            undefined,
          ]);
          controller.abort();
          await allBlocked();
          expect(outcomes).toEqual(["cancelled", "cancelled", "started", "cancelled", "started"]);
        });
      }
    },
  );

  it("serves none under a context, its signal and its children", async () => {
    for (const hasChildren of [false, true]) {
      await explore(2, async () => {
        const [ctx, cancel] = withCancel(background());
        const third = hasChildren ? withCancel(ctx)[0].signal : ctx;
        const outcomes = await queueUp(makeLine(), [ctx, ctx.signal, third]);
        cancel();
        await allBlocked();
        expect(outcomes).toEqual(["cancelled", "cancelled", "cancelled"]);
      });
    }
  });
});

it.each(Object.entries({ ...lines, ...lockedLines }))(
  "a %s that an earlier listener of the signal releases serves only the others",
  async (_name, makeLine) => {
    await explore(2, async () => {
      const controller = new AbortController();
      const { signal } = controller;
      const line = makeLine();
      signal.addEventListener("abort", () => line.release());
      const outcomes = await queueUp(line, [signal, signal, undefined]);
      controller.abort();
      await allBlocked();
      expect(outcomes).toEqual(["cancelled", "cancelled", "started"]);
    });
  },
);

it("the others are served before the cancellation returns, however many waits it ends", async () => {
  const [ctx, cancel] = withCancel(background());
  const slots = new Semaphore(20_000);
  slots.tryAcquire();
  const waits = [slots.acquire(20_000, ctx)];
  for (let n = 0; n < 10_000; n++)
    waits.push(slots.acquire(1, withCancel(ctx)[0]), slots.acquire());
  cancel();
  expect([slots.held, slots.waiting]).toEqual([10_001, 0]);
  await Promise.allSettled(waits);
});

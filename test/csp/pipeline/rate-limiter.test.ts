// RateLimiter: its decisions equal the recorded ones of golang.org/x/time/rate (see go/rate.go), and it never exceeds
// its rate and burst, even if waits are cancelled.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  BurstError,
  EventsError,
  RateDeadlineError,
  RateError,
  RateLimiter,
  type Reservation,
} from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  afterFunc,
  background,
  Canceled,
  type Context,
  DeadlineExceeded,
  now,
  sleep,
  WaitGroup,
  withCancel,
  withTimeout,
} from "../../../src/index.ts";
import { monotonicNow } from "../../../src/runtime/time/clock.ts";
import { explore, randomBelow, simulate } from "../../../src/testing/index.ts";
import { inGenerator } from "./consumers.ts";

type Call = readonly [
  atNs: number,
  method: string,
  argument: number,
  result: number | boolean | null,
];

interface Recorded {
  readonly perSecond: number;
  readonly burst: number;
  readonly calls: readonly Call[];
}

const recorded = JSON.parse(
  readFileSync(join(import.meta.dirname, "go/rate.go.out"), "utf8"),
) as Recorded[];

const NANOSECONDS_PER_MS = 1_000_000;

describe("RateLimiter decides as Go's rate.Limiter", () => {
  it.each(recorded.map((each, i) => ({ ...each, i })))(
    "in recording $i, with $perSecond events per second and a burst of $burst",
    ({ perSecond, burst, calls }) =>
      simulate(1, async () => {
        const limiter = new RateLimiter(perSecond, burst);
        const reserved: Reservation[] = [];
        for (const [atNs, method, argument, result] of calls) {
          await sleep(atNs / NANOSECONDS_PER_MS - monotonicNow());
          const actual = call(limiter, reserved, method, argument);
          expect([atNs, method, actual]).toEqual([atNs, method, result]);
        }
      }),
  );
});

function call(
  limiter: RateLimiter,
  reserved: Reservation[],
  method: string,
  argument: number,
): number | boolean | null {
  switch (method) {
    case "allow":
      return limiter.allow(argument);
    case "reserve": {
      const reservation = limiter.reserve(argument);
      if (reservation === null) return null;
      reserved.push(reservation);
      return Math.round(reservation.delayMs * NANOSECONDS_PER_MS);
    }
    case "cancel": {
      reserved[argument]?.cancel();
      const last = reserved.pop() as Reservation;
      if (argument < reserved.length) reserved[argument] = last;
      return limiter.tokens;
    }
    case "perSecond":
      limiter.perSecond = argument;
      return limiter.tokens;
    case "burst":
      limiter.burst = argument;
      return limiter.tokens;
    default:
      return limiter.tokens;
  }
}

/** `wait` in each kind of goroutine. */
const waiters = {
  async: (limiter: RateLimiter, n: number, cancel?: AbortSignal) => limiter.wait(n, cancel),
  generator: (limiter: RateLimiter, n: number, cancel?: AbortSignal) =>
    inGenerator(function* () {
      yield* gen.wait(limiter, n, cancel);
    }),
};

describe.each(Object.entries(waiters))("RateLimiter.wait in an %s goroutine", (_kind, wait) => {
  it("admits in any interval as many events as the rate and the burst allow", async () => {
    const events = fc.array(fc.integer({ min: 1, max: 5 }), { minLength: 1, maxLength: 15 });
    const seeds = fc.integer({ min: 0, max: 0xffff_ffff });
    await fc.assert(
      fc.property(events, fc.integer({ min: 1, max: 500 }), seeds, async (all, perSecond, seed) => {
        const burst = 5;
        const passed = await simulate(seed, async () => {
          const limiter = new RateLimiter(perSecond, burst);
          const workers = new WaitGroup();
          const log: [atMs: number, n: number][] = [];
          const begun = now();
          for (const n of all) {
            workers.go(async () => {
              await sleep(randomBelow(100));
              await wait(limiter, n);
              log.push([now() - begun, n]);
            });
          }
          await workers.wait();
          return log;
        });
        expect(passed).toHaveLength(all.length);
        for (let from = 0; from < passed.length; from++) {
          let sum = 0;
          for (const [atMs, n] of passed.slice(from)) {
            sum += n;
            const [fromMs] = passed[from] as [number, number];
            expect(sum).toBeLessThanOrEqual(burst + (perSecond * (atMs - fromMs)) / 1000 + 1e-3);
          }
        }
        const total = all.reduce((a, b) => a + b);
        const [lastMs] = passed.at(-1) as [number, number];
        expect(lastMs).toBeLessThanOrEqual(100 + (Math.max(0, total - burst) / perSecond) * 1000);
      }),
      { numRuns: 50 },
    );
  });

  it("returns the events of a cancelled wait", async () => {
    await explore(20, async () => {
      const limiter = new RateLimiter(1, 1);
      limiter.allow();
      const controller = new AbortController();
      const givenUp = wait(limiter, 1, controller.signal);
      await sleep(10);
      controller.abort("late");
      await expect(givenUp).rejects.toBe("late");
      const begun = now();
      await wait(limiter, 1);
      expect(now() - begun).toBeCloseTo(990, 3);
      await expect(wait(limiter, 1, controller.signal)).rejects.toBe("late");
    });
  });

  it("rejects at once if n exceeds the burst or is negative", async () => {
    await simulate(1, async () => {
      const limiter = new RateLimiter(1, 2);
      await expect(wait(limiter, 3)).rejects.toThrow(BurstError);
      await expect(wait(limiter, -1)).rejects.toThrow(EventsError);
      expect(limiter.tokens).toBe(2);
    });
  });
});

it("RateLimiter.wait rejects at once if the events would come after the deadline of its context", () =>
  simulate(1, async () => {
    const limiter = new RateLimiter(1, 1);
    limiter.allow();
    const [ctx, cancel] = withTimeout(background(), 500);
    await expect(limiter.wait(1, ctx)).rejects.toThrow(RateDeadlineError);
    const [later, cancelLater] = withTimeout(background(), 1500);
    await limiter.wait(1, later);
    cancel();
    cancelLater();
  }));

it("RateLimiter.wait throws the error of a cancelled context", async () => {
  const [ctx, cancel] = withCancel(background());
  cancel();
  await expect(new RateLimiter(1, 1).wait(1, ctx)).rejects.toBe(Canceled);
});

it("a RateLimiter admits everything at an infinite rate, and only the burst at rate 0", async () => {
  const endless = new RateLimiter(Number.POSITIVE_INFINITY, 0);
  expect([endless.allow(100), endless.reserve(7)?.delayMs]).toEqual([true, 0]);
  await endless.wait(5);
  const shut = new RateLimiter(0, 2);
  expect([shut.allow(2), shut.allow(1), shut.reserve(1)]).toEqual([true, false, null]);
});

it("a RateLimiter rejects invalid rates, bursts and numbers of events", () => {
  expect(() => new RateLimiter(-1, 1)).toThrow(RateError);
  expect(() => new RateLimiter(Number.NaN, 1)).toThrow(
    "perSecond must be a non-negative number, but got NaN",
  );
  expect(() => new RateLimiter(1, 0.5)).toThrow(
    "burst must be a non-negative integer, but got 0.5",
  );
  const limiter = new RateLimiter(1, 1);
  expect(() => {
    limiter.burst = -1;
  }).toThrow(RateError);
  expect(() => limiter.allow(1.5)).toThrow(
    "RateLimiter.allow: n must be a non-negative integer, but got 1.5",
  );
  expect(limiter.tokens).toBe(1);
});

describe("the waiters of a RateLimiter", () => {
  it("are served in order, and move up when others are cancelled", async () => {
    const moveUp = fc.property(fc.array(fc.boolean()), (cancelled) =>
      simulate(1, async () => {
        const limiter = new RateLimiter(10, 1);
        limiter.allow();
        const [ctx, cancel] = withCancel(background());
        const times = cancelled.map((is) =>
          limiter.wait(1, is ? ctx : undefined).then(monotonicNow, () => null),
        );
        const beganMs = monotonicNow();
        limiter.reserve()?.cancel();
        cancel();
        const served = (await Promise.all(times)).filter((ms) => ms !== null);
        expect(served.map((ms) => Math.round(ms - beganMs))).toEqual(
          cancelled.filter((is) => !is).map((_, n) => 100 * (n + 1)),
        );
        expect(limiter.reserve()?.delayMs).toBeCloseTo(100);
      }),
    );
    await fc.assert(moveUp, { numRuns: 30 });
  });

  it.each([
    [10, 1, [550, 1550]],
    [10, 100, [55, 65]],
    [0, 10, [150, 250]],
    [10, Number.POSITIVE_INFINITY, [50, 50]],
    [Number.POSITIVE_INFINITY, 10, [0, 0]],
  ])("follow a change of the rate from %d to %d", (from, to, expected) =>
    simulate(1, async () => {
      const limiter = new RateLimiter(from, 1);
      limiter.allow();
      const begun = now();
      const times = [1, 2].map(() => limiter.wait().then(() => Math.round(now() - begun)));
      await sleep(50);
      limiter.perSecond = to;
      expect(await Promise.all(times)).toEqual(expected);
      limiter.perSecond = 1;
      expect(limiter.allow() && limiter.allow()).toBe(false);
    }),
  );

  it.each<[string, (limiter: RateLimiter, ctx: Context) => Promise<void>]>([
    ["an async function", (limiter, ctx) => limiter.wait(1, ctx)],
    [
      "a generator",
      (limiter, ctx) =>
        inGenerator(function* () {
          yield* gen.wait(limiter, 1, ctx);
        }),
    ],
  ])("wait through a pause until it ends or their deadline passes, in %s", (_kind, wait) =>
    simulate(1, async () => {
      const limiter = new RateLimiter(0, 1);
      limiter.allow();
      const begun = now();
      const outcomes = [50, 60_000].map(async (timeoutMs) => {
        const [ctx, cancel] = withTimeout(background(), timeoutMs);
        using _ = cancel;
        const error = await wait(limiter, ctx).catch((thrown) => thrown);
        return [error, Math.round(now() - begun)];
      });
      await sleep(200);
      limiter.perSecond = 100;
      expect(await Promise.all(outcomes)).toEqual([
        [DeadlineExceeded, 50],
        [undefined, 210],
      ]);
    }),
  );

  it("keep the rate beside reservations and cancellations", { tags: "slow" }, async () => {
    await explore(200, async () => {
      const limiter = new RateLimiter(10, 1);
      const times: number[] = [];
      const act = async () => {
        await sleep(randomBelow(500));
        const [ctx, cancel] = withCancel(background());
        afterFunc(randomBelow(900), cancel);
        const reservation = randomBelow(3) === 0 ? limiter.reserve() : null;
        const waiting =
          reservation === null ? limiter.wait(1, ctx) : sleep(reservation.delayMs, ctx);
        await waiting.then(
          () => times.push(now()),
          () => reservation?.cancel(),
        );
      };
      await Promise.all(Array.from({ length: 12 }, act));
      const gaps = times.slice(1).map((ms, n) => ms - (times[n] as number));
      expect(Math.min(...gaps)).toBeGreaterThan(99.9);
    });
  });
});

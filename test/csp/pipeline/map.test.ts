// `map` and `mapUnordered`: on every schedule, they return the results of Array.map, respect their limit, and leave
// no goroutine behind when they end, fail or are stopped.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  ConcurrencyError,
  type Mapper,
  map,
  mapUnordered,
  SourceError,
} from "../../../src/csp/pipeline/index.ts";
import * as gen from "../../../src/gen.ts";
import {
  background,
  Canceled,
  type Context,
  chan,
  DeadlineExceeded,
  Gosched,
  go,
  NotAFunctionError,
  NumGoroutine,
  now,
  sleep,
  withTimeout,
} from "../../../src/index.ts";
import { explore, leakCheck, randomBelow, simulate } from "../../../src/testing/index.ts";
import { consumers } from "./consumers.ts";

const failOnLeaks = { leaks: "fail" } as const;
const byValue = (a: number, b: number) => a - b;
const numbers = (length: number) => Array.from({ length }, (_, n) => n);

/** Mappers that take a random time and count their concurrent calls. */
function counted() {
  const count = { now: 0, most: 0, all: 0 };
  const begin = () => {
    count.all++;
    count.most = Math.max(count.most, ++count.now);
  };
  const mappers: Record<string, Mapper<number, number>> = {
    async: async (n, ctx) => {
      begin();
      await sleep(randomBelow(5), ctx);
      count.now--;
      return n * n;
    },
    generator: function* (n, ctx) {
      begin();
      yield* gen.sleep(randomBelow(5), ctx);
      count.now--;
      return n * n;
    },
    plain: (n) => {
      begin();
      count.now--;
      return n * n;
    },
  };
  return { count, mappers };
}

describe.each(consumers)("map, $name,", ({ all }) => {
  it.each(["async", "generator", "plain"])(
    "returns the results of Array.map and respects its limit, with %s functions",
    async (kind) => {
      const sources = fc.array(fc.integer({ min: -9, max: 9 }), { maxLength: 12 });
      const seeds = fc.integer({ min: 0, max: 0xffff_ffff });
      await fc.assert(
        fc.property(sources, fc.integer({ min: 1, max: 5 }), seeds, async (source, limit, seed) => {
          const { count, mappers } = counted();
          const fn = mappers[kind] as Mapper<number, number>;
          const squares = source.map((n) => n * n);
          const ordered = await simulate(seed, () => all(map(source, fn, { limit })), failOnLeaks);
          expect(ordered).toEqual(squares);
          const unordered = await simulate(
            seed,
            () => all(mapUnordered(source, fn, { limit })),
            failOnLeaks,
          );
          expect(unordered.sort(byValue)).toEqual(squares.sort(byValue));
          expect(count.most).toBeLessThanOrEqual(limit);
        }),
        { numRuns: 30 },
      );
    },
  );

  it("throws the first error, after the other calls have been cancelled and have ended", async () => {
    const failure = new Error("page 3");
    for (const start of [map, mapUnordered]) {
      await explore(
        50,
        async () => {
          const ends: unknown[] = [];
          const pages = start(
            numbers(100),
            async (n, ctx) => {
              if (n === 3) throw failure;
              try {
                await sleep(1000, ctx);
              } catch (error) {
                await Gosched();
                ends.push(error);
              }
            },
            { limit: 5 },
          );
          await expect(all(pages)).rejects.toBe(failure);
          expect(ends.length).toBeGreaterThan(0);
          expect(ends.every((error) => error === Canceled)).toBe(true);
          await expect(pages.recv()).rejects.toBe(failure);
        },
        failOnLeaks,
      );
    }
  });
});

it("map uses its limit fully", async () => {
  for (const start of [map, mapUnordered]) {
    const { count, mappers } = counted();
    await simulate(
      1,
      async () => await start(numbers(40), mappers["async"] as never, { limit: 7 }),
    );
    expect(count).toEqual({ now: 0, most: 7, all: 40 });
  }
});

it("map with an infinite limit starts all calls at once", async () => {
  for (const start of [map, mapUnordered]) {
    const { count, mappers } = counted();
    const limit = Number.POSITIVE_INFINITY;
    await simulate(
      1,
      async () => await start(numbers(300), mappers["generator"] as never, { limit }),
    );
    expect(count.most).toBeGreaterThan(100);
    // Calls that never wait need no further goroutines.
    const goroutines = await start(numbers(300), () => NumGoroutine(), { limit });
    expect(Math.max(...goroutines) - NumGoroutine()).toBeLessThan(10);
  }
});

it("mapUnordered returns results in the order of completion, map in that of the source", async () => {
  const afterMs = async (ms: number) => {
    await sleep(ms);
    return ms;
  };
  const delays = [30, 10, 20];
  await simulate(1, async () => {
    expect(await mapUnordered(delays, afterMs, { limit: 3 })).toEqual([10, 20, 30]);
    expect(await map(delays, afterMs, { limit: 3 })).toEqual(delays);
  });
});

it("map starts with the first receive, and calls ahead of the receiver only up to its limit", async () => {
  for (const [start, ahead] of [
    [map, 8],
    [mapUnordered, 4],
  ] as const) {
    await simulate(
      1,
      async () => {
        let calls = 0;
        using results = start(numbers(100), () => ++calls, { limit: 4 });
        await sleep(1);
        expect(calls).toBe(0);
        await results.recv();
        await sleep(1);
        expect(calls - 1).toBeLessThanOrEqual(ahead);
        expect(calls - 1).toBeGreaterThanOrEqual(4);
      },
      failOnLeaks,
    );
  }
});

it("a slow call does not delay the others when map is awaited as a whole", async () => {
  const elapsedMs = await simulate(1, async () => {
    const begun = now();
    await map(numbers(101), (n) => sleep(n === 0 ? 100 : 1), { limit: 2 });
    return now() - begun;
  });
  expect(elapsedMs).toBe(100);
});

it("break ends the calls of map and closes its source before the loop ends", async () => {
  await explore(
    200,
    async () => {
      const log: string[] = [];
      async function* source() {
        try {
          for (let n = 0; ; n++) yield n;
        } finally {
          log.push("source closed");
        }
      }
      const results = map(
        source(),
        async (n, ctx) => {
          await sleep(randomBelow(3), ctx);
          return n;
        },
        { limit: 3 },
      );
      for await (const n of results) if (n === 4) break;
      log.push("left");
      expect(log).toEqual(["source closed", "left"]);
      expect(await results.recvOk()).toEqual({ value: undefined, ok: false });
    },
    failOnLeaks,
  );
});

it("map does not starve the event loop if neither its source nor its function ever waits", async () => {
  await using _ = leakCheck();
  function* endless() {
    for (let n = 0; ; n++) yield n;
  }
  for (const start of [map, mapUnordered]) {
    const controller = new AbortController();
    setTimeout(() => controller.abort("enough"), 1);
    const all = start(endless(), (n) => n, { limit: 3 }, controller.signal);
    await expect(all).rejects.toBe("enough");
    const failing = start(
      endless(),
      (n) => {
        if (n === 1000) throw new Error("a thousand");
      },
      { limit: 3 },
    );
    await expect(failing).rejects.toThrow("a thousand");
  }
});

it("map throws the error of its context or signal once that is cancelled", async () => {
  await simulate(
    1,
    async () => {
      const [ctx, cancel] = withTimeout(background(), 50);
      const hang = (_: number, inner: Context) => chan<never>().recv(inner);
      await expect(map([1], hang, { limit: 1 }, ctx)).rejects.toBe(DeadlineExceeded);
      cancel();
      const controller = new AbortController();
      const results = mapUnordered([1, 2], hang, { limit: 2 }, controller.signal);
      go(() => controller.abort("enough"));
      await expect(results.then()).rejects.toBe("enough");
      await expect(map([1], hang, { limit: 1 }, controller.signal)).rejects.toBe("enough");
    },
    failOnLeaks,
  );
});

describe("map", () => {
  const double = (n: number) => 2 * n;
  const one = { limit: 1 };

  it("leaves the remaining values in a source channel when it is stopped", async () => {
    await using _ = leakCheck();
    const ch = chan<number>(5);
    for (const n of [1, 2, 3, 4, 5]) ch.trySend(n);
    for await (const n of map(ch, double, one)) if (n === 2) break;
    const left = ch.len;
    expect(left).toBeGreaterThan(0);
    ch.close();
    expect(await map(ch, double, one)).toHaveLength(left);
  });

  it("accepts streams, sets, strings, promises and generators as its source", async () => {
    await using _ = leakCheck();
    async function* later() {
      yield* [1, 2, 3];
    }
    expect(await map(map([1, 2, 3], double, one), double, one)).toEqual([4, 8, 12]);
    expect(await map(new Set([1, 2]), double, one)).toEqual([2, 4]);
    expect(await map("ab", (letter) => letter.toUpperCase(), one)).toEqual(["A", "B"]);
    expect(await map([Promise.resolve(1), 2], double, one)).toEqual([2, 4]);
    expect(await map(new Map([["a", 1]]), ([key, value]) => key + value, one)).toEqual(["a1"]);
    expect(await map(later(), double, one)).toEqual([2, 4, 6]);
    expect(await map([], double, one)).toEqual([]);
  });

  it("throws the error of its source", async () => {
    await using _ = leakCheck();
    async function* broken() {
      yield 1;
      throw new Error("no more");
    }
    await expect(map(broken(), double, one)).rejects.toThrow("no more");
    await expect(map([Promise.reject(new Error("never was"))], double, one)).rejects.toThrow(
      "never was",
    );
  });

  it("calls return of its source once after break, but not after an error of the source", async () => {
    await using _ = leakCheck();
    let returns = 0;
    const counting = (next: () => IteratorResult<number>): Iterable<number> => ({
      [Symbol.iterator]: () => ({
        next,
        return: () => {
          returns++;
          return { value: undefined, done: true };
        },
      }),
    });
    const throwing = counting(() => {
      throw new Error("broken");
    });
    await expect(map(throwing, double, { limit: 3 })).rejects.toThrow("broken");
    expect(returns).toBe(0);
    for await (const _ of map(
      counting(() => ({ value: 1, done: false })),
      double,
      { limit: 3 },
    ))
      break;
    expect(returns).toBe(1);
  });

  it("can be stopped while its source never answers", async () => {
    await using _ = leakCheck();
    let returned = false;
    const stuck: AsyncIterable<number> = {
      [Symbol.asyncIterator]: () => ({
        next: () => {
          go(() => results.stop());
          return new Promise(() => {});
        },
        return: async () => {
          returned = true;
          return { value: undefined, done: true };
        },
      }),
    };
    const results = map(stuck, double, one);
    expect(await results).toEqual([]);
    expect(returned).toBe(true);
  });
});

it("map rejects invalid arguments at once", () => {
  expect(() => map([1], (n) => n, { limit: 0 })).toThrow(ConcurrencyError);
  expect(() => map([1], (n) => n, { limit: 1.5 })).toThrow(
    "map: limit must be a positive integer or Infinity, but got 1.5",
  );
  expect(() => mapUnordered(7 as never, (n) => n, { limit: 1 })).toThrow(SourceError);
  expect(() => map([1], 7 as never, { limit: 1 })).toThrow(NotAFunctionError);
  expect(() => map([1], (n) => n, { limit: 1 }, 7 as never)).toThrow("an AbortSignal, but got 7");
});

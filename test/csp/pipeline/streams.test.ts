// merge, batch, throttle and debounce in virtual time, and the behaviour that all streams have in common.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  BatchSizeError,
  batch,
  debounce,
  map,
  merge,
  type Source,
  type Stream,
  throttle,
} from "../../../src/csp/pipeline/index.ts";
import {
  type Chan,
  chan,
  DurationError,
  go,
  now,
  recv,
  select,
  sleep,
  trySelect,
} from "../../../src/index.ts";
import { explore, leakCheck, simulate } from "../../../src/testing/index.ts";
import { consumers } from "./consumers.ts";

const failOnLeaks = { leaks: "fail" } as const;

/** Returns a channel that delivers each value at its time, in milliseconds from now, and is then closed. */
function timed<T>(values: readonly (readonly [atMs: number, value: T])[]): Chan<T> {
  const ch = chan<T>();
  const begun = now();
  go(async () => {
    for (const [atMs, value] of values) {
      await sleep(atMs - (now() - begun));
      await ch.send(value);
    }
    ch.close();
  });
  return ch;
}

/** Receives the values of a stream with their times. */
async function times<T>(stream: Stream<T>): Promise<[atMs: number, value: T][]> {
  const begun = now();
  const seen: [number, T][] = [];
  for await (const value of stream) seen.push([now() - begun, value]);
  return seen;
}

describe.each(consumers)("streams $name", ({ all }) => {
  it("merge delivers every value, in order for each source", async () => {
    await explore(
      50,
      async () => {
        async function* letters() {
          yield* ["a", "b", "c"];
        }
        const sources: Source<string | number>[] = [[1, 2, 3], letters(), timed([[1, 4]])];
        const merged = await all(merge(sources));
        expect(merged.filter((v) => typeof v === "number" && v < 4)).toEqual([1, 2, 3]);
        expect(merged.filter((v) => typeof v === "string")).toEqual(["a", "b", "c"]);
        expect(merged).toHaveLength(7);
      },
      failOnLeaks,
    );
  });

  it("batch delivers every value in order, in full batches except the last", async () => {
    const sources = fc.array(fc.integer(), { maxLength: 20 });
    await fc.assert(
      fc.property(sources, fc.integer({ min: 1, max: 6 }), async (source, size) => {
        const batches = await simulate(1, () => all(batch(source, size)), failOnLeaks);
        expect(batches.flat()).toEqual(source);
        expect(batches.slice(0, -1).every((each) => each.length === size)).toBe(true);
        expect(batches.every((each) => each.length > 0)).toBe(true);
      }),
    );
  });
});

it("merge throws the first error of a source and stops the others", async () => {
  await explore(
    50,
    async () => {
      async function* broken() {
        yield 1;
        throw new Error("gone");
      }
      let closed = false;
      function* endless() {
        try {
          for (;;) yield 0;
        } finally {
          closed = true;
        }
      }
      await expect(merge([broken(), endless()])).rejects.toThrow("gone");
      expect(closed).toBe(true);
    },
    failOnLeaks,
  );
});

it("batch delivers a partial batch once its first value has waited for the given time", () =>
  simulate(
    1,
    async () => {
      const source = timed([
        [0, "a"],
        [4, "b"],
        [11, "c"],
        [30, "d"],
        [31, "e"],
        [32, "f"],
        [33, "g"],
      ]);
      expect(await times(batch(source, 3, 10))).toEqual([
        [10, ["a", "b"]],
        [21, ["c"]],
        [32, ["d", "e", "f"]],
        [33, ["g"]],
      ]);
    },
    failOnLeaks,
  ));

it("throttle delivers the first value at once, then the newest of each interval", () =>
  simulate(
    1,
    async () => {
      const source = timed([
        [0, "a"],
        [3, "b"],
        [6, "c"],
        [12, "d"],
        [40, "e"],
        [41, "f"],
      ]);
      expect(await times(throttle(source, 10))).toEqual([
        [0, "a"],
        [10, "c"],
        [20, "d"],
        [40, "e"],
        [50, "f"],
      ]);
    },
    failOnLeaks,
  ));

it("throttle delivers the first and the last of simultaneous values, debounce only the last", () =>
  explore(
    50,
    async () => {
      expect(await throttle([1, 2, 3], 10)).toEqual([1, 3]);
      expect(await debounce([1, 2, 3], 10)).toEqual([3]);
    },
    failOnLeaks,
  ));

it("debounce delivers a value after a pause, and the last one when the source ends", () =>
  simulate(
    1,
    async () => {
      const source = timed([
        [0, "a"],
        [5, "b"],
        [14, "c"],
        [40, "d"],
        [45, "e"],
      ]);
      expect(await times(debounce(source, 10))).toEqual([
        [24, "c"],
        [45, "e"],
      ]);
    },
    failOnLeaks,
  ));

it.each([throttle, debounce])("%o keeps the newest value for a slow receiver", (pace) =>
  simulate(
    1,
    async () => {
      const paced = pace(
        timed([
          [0, 1],
          [20, 2],
          [40, 3],
          [60, 4],
        ]),
        10,
      );
      expect(await paced.recv()).toBe(1);
      await sleep(45);
      expect(await paced.recv()).toBe(3);
      expect(await paced).toEqual([4]);
    },
    failOnLeaks,
  ),
);

describe("a stream", () => {
  it("can be a case of a select", async () => {
    await using _ = leakCheck();
    const other = chan<number>();
    using results = map([1, 2], (n) => n, { limit: 1 });
    const event = await select({ other: recv(other), result: recv(results) });
    expect(event).toEqual({ case: "result", value: 1, ok: true });
    expect(trySelect({ other: recv(other) })).toBeUndefined();
  });

  it("throws its error from select, recv and tryRecv", async () => {
    await using _ = leakCheck();
    const failing = map([1], () => sleep(0).then(() => Promise.reject(new Error("no"))), {
      limit: 1,
    });
    await expect(select({ result: recv(failing) })).rejects.toThrow("no");
    await expect(select({ result: recv(failing) })).rejects.toThrow("no");
    expect(() => trySelect({ result: recv(failing) })).toThrow("no");
    expect(() => failing.tryRecv()).toThrow("no");
    await expect(failing.recvOk()).rejects.toThrow("no");
  });

  it("does no work if it is stopped before the first receive", async () => {
    await using _ = leakCheck();
    let calls = 0;
    const results = map([1, 2, 3], () => ++calls, { limit: 1 });
    results.stop();
    expect(await results).toEqual([]);
    expect(calls).toBe(0);
  });

  it("is stopped when a loop over until ends", async () => {
    await using _ = leakCheck();
    const controller = new AbortController();
    const results = map(
      Array.from({ length: 100 }, (_, n) => n),
      (n) => n,
      { limit: 4 },
    );
    for await (const n of results.until(controller.signal)) if (n === 9) controller.abort();
    expect(await results.recvOk()).toEqual({ value: undefined, ok: false });
  });

  it("can be awaited repeatedly, and after a receive", async () => {
    const results = map([1, 2, 3], (n) => n, { limit: 1 });
    expect(await results.recv()).toBe(1);
    expect(await results).toEqual([2, 3]);
    expect(await results).toEqual([2, 3]);
  });
});

it("merge, batch, throttle and debounce reject invalid arguments at once", () => {
  expect(() => batch([1], 0)).toThrow(BatchSizeError);
  expect(() => batch([1], 1, Number.NaN)).toThrow(DurationError);
  expect(() => throttle([1], "1" as never)).toThrow("throttle: ");
  expect(() => debounce([1], Number.NaN)).toThrow("debounce: ");
  expect(() => merge([7 as never])).toThrow(
    "merge: each source must be a channel or an iterable, but got 7",
  );
});

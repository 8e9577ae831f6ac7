// explore, which runs a program with many seeds.

import { describe, expect, it } from "vitest";
import { chan, Gosched, go, PanicError, sleep } from "../../src/index.ts";
import {
  ConcurrentSimulationError,
  DeadlockError,
  ExploreError,
  explore,
  exploreAll,
  OptionError,
  ProgramError,
  randomBelow,
  SeedError,
  type Seeds,
  SeedsError,
  StepLimitError,
  simulate,
} from "../../src/testing/index.ts";

/** A race between two goroutines: returns 1 or 2. */
async function race(): Promise<number | undefined> {
  const first = chan<number>(2);
  go(() => first.send(1));
  go(() => first.send(2));
  return first.recv();
}

/** A lost update, if both goroutines read the counter before either writes it. */
async function lostUpdate(): Promise<number> {
  let counter = 0;
  const done = chan<boolean>();
  for (let i = 0; i < 2; i++) {
    go(async () => {
      const read = counter;
      await Gosched();
      counter = read + 1;
      await done.send(true);
    });
  }
  await done.recv();
  await done.recv();
  if (counter !== 2) throw new Error(`counter is ${counter}`);
  return counter;
}

describe("explore", () => {
  it("counts each outcome, and returns its first seed", async () => {
    const { seeds, outcomes } = await explore(40, race);
    expect(seeds).toBe(40);
    expect([...outcomes.keys()].sort()).toEqual(["1", "2"]);
    const [one, two] = [outcomes.get("1"), outcomes.get("2")];
    expect((one?.count ?? 0) + (two?.count ?? 0)).toBe(40);
    expect(await simulate(one?.seed ?? -1, race)).toBe(1);
    expect(await simulate(two?.seed ?? -1, race)).toBe(2);
  });

  it("finds a race, and names a seed that reproduces it", async () => {
    const failure = await explore(1000, lostUpdate).catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(ExploreError);
    const { seed, passed, message, cause } = failure as ExploreError;
    expect(passed).toBe(seed);
    expect(message).toContain(`explore: seed ${seed} failed, after ${passed} that passed`);
    expect(message).toContain("counter is 1");
    expect(cause).toBeInstanceOf(PanicError);
    await expect(simulate(seed, lostUpdate)).rejects.toThrow("counter is 1");
    await expect(explore([seed], lostUpdate)).rejects.toThrow("counter is 1");
  });

  it("rejects with a deadlock as the cause", async () => {
    const failure = explore(3, () => chan().recv());
    await expect(failure).rejects.toMatchObject({
      seed: 0,
      passed: 0,
      cause: expect.any(DeadlockError),
    });
  });

  it("applies the limits to each run", async () => {
    const failure = explore(3, () => sleep(1), { maxSteps: 1 });
    await expect(failure).rejects.toMatchObject({ cause: expect.any(StepLimitError) });
  });

  it.each<[string, Seeds, number[]]>([
    ["a count", 3, [0, 1, 2]],
    ["a range", { from: 7, to: 9 }, [7, 8, 9]],
    ["an array", [5, 3, 5], [5, 3, 5]],
    ["any iterable", new Set([4, 2]), [4, 2]],
  ])("accepts %s of seeds", async (_, seeds, expected) => {
    // The result identifies the seed.
    const { seeds: tried, outcomes } = await explore(seeds, () => randomBelow(2 ** 31));
    expect(tried).toBe(expected.length);
    const bySeed = [...outcomes.values()].map(({ seed }) => seed);
    expect(bySeed).toEqual([...new Set(expected)]);
  });

  it("adds up steps and virtual time", async () => {
    const { steps, elapsedMs } = await explore(5, () => sleep(10));
    expect({ steps, elapsedMs }).toEqual({ steps: 15, elapsedMs: 50 });
  });

  it.each([
    ["undefined", () => undefined, "undefined"],
    ["a string", () => "text", "text"],
    ["an object", () => ({ a: [1, null] }), '{"a":[1,null]}'],
    ["a bigint", () => 12n, "12"],
    ["a missing element", () => [1, undefined], "[1,null]"],
    ["a date", () => new Date(0), '"1970-01-01T00:00:00.000Z"'],
    ["a map", () => ({ a: new Map([["b", 1]]) }), '{"a":Map(["b",1])}'],
    ["an error", () => new RangeError("oops"), 'RangeError("oops")'],
  ])("identifies outcomes by their text: %s", async (_, program, text) => {
    const { outcomes } = await explore<unknown>(1, program);
    expect([...outcomes.keys()]).toEqual([text]);
  });

  it("tells different results apart, and no equal ones", async () => {
    class Point {
      x = 1;
    }
    const circular = (name: string) => {
      const value: unknown[] = [name];
      value.push(value);
      return value;
    };
    const results = (): unknown[] => [
      ...[1, "1", '"1"', 1n, 0, -0, null, "null", undefined, Number.NaN, 1 / 0],
      ...[{}, "{}", { x: undefined }, { x: 1 }, new Point(), [null], [undefined], [1n], [2n]],
      ...["a", "b"].flatMap((text) => [
        new Map([[text, 1]]),
        new Map([[1, text]]),
        { inner: [new Set([text])] },
        new Error(text),
        new TypeError(text),
        new Error("", { cause: text }),
        Object.assign(new Error(""), { code: text }),
        new AggregateError([text]),
        new DOMException("", text),
        new RegExp(text),
        new Headers({ text }),
        new TextEncoder().encode(text).buffer,
        circular(text),
      ]),
    ];
    const { length } = results();
    const { outcomes } = await exploreAll(() => results()[randomBelow(2 * length) % length]);
    expect([...outcomes.values()].map(({ count }) => count)).toEqual(Array(length).fill(2));
  });

  it("yields to the event loop between seeds", async () => {
    let turned = false;
    setImmediate(() => {
      turned = true;
    });
    const { outcomes } = await explore(5, () => turned);
    expect([...outcomes.keys()]).toEqual(["false", "true"]);
  });
});

describe("explore rejects", () => {
  it.each<[string, unknown]>([
    ["a count of 0", 0],
    ["a fractional count", 1.5],
    ["an empty list", []],
    ["an empty range", { from: 2, to: 1 }],
    ["an object that is not a range", { first: 1 }],
    ["null", null],
  ])("%s", async (_, seeds) => {
    await expect(explore(seeds as Seeds, () => 1)).rejects.toThrow(SeedsError);
  });

  it("an invalid seed in a list", async () => {
    await expect(explore([1, -1], () => 1)).rejects.toThrow(SeedError);
  });

  it("a value that is not a program, and invalid options", async () => {
    await expect(explore(1, 5 as never)).rejects.toThrow(ProgramError);
    await expect(explore(1, () => 1, { maxSteps: -1 })).rejects.toThrow(OptionError);
  });

  it("a call during a simulation, without blaming a seed", async () => {
    const error = await simulate(1, () => explore(1, () => 1).catch((thrown: unknown) => thrown));
    expect(error).toBeInstanceOf(ConcurrentSimulationError);
  });
});

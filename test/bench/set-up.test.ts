// Set-up is not timed if a function declares it, and costs a function its verdict if it does not. Only the functions
// advance the clocks.

import { setImmediate as nextTurn } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { presentFunctions } from "../../bench/harness/function-report.ts";
import { outcomeOf } from "../../bench/harness/function-rounds.ts";
import { fixedShares, measureFunction, runnerOf } from "../../bench/harness/function-timing.ts";
import { BRIEF_PHASES } from "../../bench/harness/measure.ts";
import { toHtml } from "../../bench/report/document/html.ts";
import { runDocument } from "../../bench/report/run-page.ts";
import { judge } from "../../src/tools/benchmark/judge.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { toLatex, toMarkdown } from "../../src/tools/benchmark/report/exports.ts";
import type { Measured, RowPlan } from "../../src/tools/benchmark/row.ts";
import { oneSample } from "../../src/tools/benchmark/work.ts";
import { parseCsv, syntheticRun } from "./synthetic-run.ts";

function machine() {
  const now = { wall: 0, processor: 0, idle: 0 };
  const clocks = {
    idleClock: () => now.idle,
    clock: () => now.wall,
    processorClock: () => now.processor,
    nextSlice: async () => {},
  };
  /** Time in which another process has the core. */
  const lose = (ns: number): number => ((now.wall += ns), 1);
  const wait = (ns: number): number => ((now.idle += ns), lose(ns));
  const compute = (ns: number): number => ((now.processor += ns), lose(ns));
  return { clocks, lose, wait, compute };
}

type Machine = ReturnType<typeof machine>;
type Program = (size: number, on: Machine) => unknown;

function measured(program: Program) {
  const on = machine();
  return measureFunction(
    runnerOf((size) => program(size, on), on.clocks, false),
    0,
    BRIEF_PHASES,
    on.clocks,
  );
}

function sharesOf(program: Program, size: number) {
  const on = machine();
  return fixedShares(
    runnerOf((size) => program(size, on), on.clocks, false),
    size,
    on.clocks,
  );
}

describe("a function that returns a function", () => {
  it.each([1e3, 3e6, 400e6])(
    "has a set-up of %i ns before every call, which no clock counts",
    async (ns) => {
      const { value, processorValue, size } = (await measured((size, { compute }) => {
        let isUsed = false;
        compute(ns);
        return async () => {
          expect(isUsed).toBe(false);
          isUsed = true;
          return compute(20 * size);
        };
      })) as { value: number; processorValue: number; size: number };
      expect([value, processorValue]).toEqual([expect.closeTo(20), expect.closeTo(20)]);
      expect(20 * size).toBeGreaterThanOrEqual(1e6);
    },
  );

  it("gets a size whose set-up fits the limit, however that grows", async () => {
    const perItem = fc.integer({ min: 0, max: 80 }).map((tenths) => 10 ** (tenths / 10));
    await fc.assert(
      fc.asyncProperty(fc.integer({ min: 0, max: 500e6 }), perItem, async (fixedNs, itemNs) => {
        const setUpAt = (size: number) => fixedNs + itemNs * size;
        const { size, value } = await measured(
          (size, { compute }) => (compute(setUpAt(size)), () => compute(20 * size)),
        );
        expect(value).toBeCloseTo(20);
        expect(setUpAt(size)).toBeLessThan(1e9);
      }),
    );
  });

  it("is refused if its set-up is too long at any size", async () => {
    await expect(
      measured((size, { compute }) => (compute(2e9), () => compute(size))),
    ).rejects.toThrow(/must take less than 1 s, but took 2.0 s/);
  });

  it.each([
    [100_000, true],
    [10, false],
  ])("that allocates %i objects: its garbage is collected first: %s", async (length, collects) => {
    const run = runnerOf(
      async () => {
        const garbage = new WeakRef(Array.from({ length }, () => ({})));
        await nextTurn(); // A WeakRef keeps its target until the turn ends.
        return () => `${garbage.deref() === undefined}`;
      },
      machine().clocks,
      false,
    );
    const answers = [];
    for (let i = 0; i < 5; i++) answers.push((await run(1)).answer);
    expect(answers.every((answer) => `${answer}` === "true")).toBe(collects);
  });

  it("may have a long set-up if its call is long too", async () => {
    expect(
      await measured((size, { compute }) => (compute(2e9), () => compute(1e7 * size))),
    ).toMatchObject({ value: 1e7 });
  });
});

it.each([[undefined], [Number.NaN], [[1, 2]]])(
  "the answer %j, which shows nothing, is refused",
  async (answer) => {
    await expect(measured(() => answer)).rejects.toThrow("must be a number or a string");
  },
);

describe("the fixed share of a call", () => {
  it("is found at any size and in any proportion", async () => {
    const sizes = fc.oneof(fc.integer({ min: 2, max: 1e6 }), fc.constantFrom(80, 160, 8_000));
    await fc.assert(
      fc.asyncProperty(sizes, fc.integer({ min: 0, max: 100 }), async (at, percent) => {
        const program: Program = (size, { compute }) =>
          compute(1e4 * (percent + ((100 - percent) * size) / at));
        const share = expect.closeTo(percent / 100);
        expect(await sharesOf(program, at)).toEqual({ wall: share, processor: share });
      }),
    );
  });

  it.each<[string, number, Program]>([
    ["is slow", 80, (size, { compute }) => compute(1e8 * size)],
    ["is quadratic", 80, (size, { compute }) => compute(1e3 * size ** 2)],
    ["waits for 80 requests at a time", 80, (size, { wait }) => wait(2e7 * Math.ceil(size / 80))],
    ["is compared by whole calls", 1, (_size, { compute }) => compute(1e6)],
    [
      "is exponential, and so must not get a larger size",
      24,
      (size, { compute }) => compute(size > 24 ? Number.NaN : 2 ** size),
    ],
  ])("is 0 if the function %s", async (_, size, program) => {
    expect(await sharesOf(program, size)).toMatchObject({
      wall: expect.closeTo(0),
      processor: expect.closeTo(0),
    });
  });

  it("is found in a function that refuses smaller sizes", async () => {
    const program: Program = (size, { compute }) => (expect(size % 80).toBe(0), compute(1e6));
    expect(await sharesOf(program, 80)).toEqual({ wall: 1, processor: 1 });
  });

  it("is found although a busy machine has delayed the larger calls", async () => {
    const program: Program = (size, { compute, lose }) => (
      compute(8e6 + 25e3 * size), lose(1e6 * size)
    );
    expect((await sharesOf(program, 80)).wall).toBeCloseTo(0.8);
  });

  it("is found for each clock", async () => {
    const program: Program = (size, { compute, wait }) => (compute(1e6), wait(1e6 * size));
    expect(await sharesOf(program, 80)).toEqual({
      wall: expect.closeTo(1 / 81),
      processor: 1,
      hasWaited: true,
    });
  });
});

const ROW: RowPlan = {
  name: "wall-time",
  metric: "wall-time",
  title: "look-ups",
  operation: "",
  unit: "ns",
  better: "lower",
  programs: ["hashed", "scanned"].map((name) => ({ name, title: name, side: "ours" })),
  pairs: [{ one: "hashed", other: "scanned", isSameJob: true }],
};

/** The times of a function's set-up and of its operations. */
type Times = readonly [fixed: number, growing: number, hasWaited?: true];

const sampleOf = ([fixed, growing, hasWaited]: Times): Measured => ({
  ...oneSample(fixed + growing),
  fixedShares: [fixed / (fixed + growing)],
  ...(hasWaited && { hasWaited }),
});

function verdictOf(...times: readonly Times[]): string | undefined {
  const programs = ROW.programs.map((program, i) => {
    const one = sampleOf(times[i] as Times);
    return { ...program, outcome: { ...one, samples: [...one.samples, ...one.samples] } };
  });
  return judge({ ...ROW, programs }, ROW.pairs).comparisons[0]?.verdict;
}

describe("the verdict", () => {
  it("never goes to the function whose operations are slower, and stays if set-up is slight", async () => {
    const times = fc.tuple(fc.integer({ min: 0, max: 100 }), fc.integer({ min: 1, max: 100 }));
    await fc.assert(
      fc.property(times, times, (a, b) => {
        const verdict = verdictOf(a, b);
        if (a[1] > 1.1 * b[1]) expect(verdict).not.toBe("better");
        if (b[1] > 1.1 * a[1]) expect(verdict).not.toBe("worse");
        if (a[0] > a[1] || b[0] > b[1]) expect(verdict).toBeUndefined();
        if (a[0] < a[1] / 10 && b[0] < b[1] / 10) expect(verdict).toBeDefined();
      }),
      { numRuns: 2_000 },
    );
  });

  it("is withheld if a smaller set-up explains a loss, and only then", () => {
    expect(verdictOf([70, 100], [0, 100])).toBeUndefined();
    expect(verdictOf([0, 100], [70, 98])).toBeUndefined();
    expect(verdictOf([70, 100], [0, 50])).toBe("worse");
  });

  it("stays with a function whose waits overlap if it wins, and only then", () => {
    expect(verdictOf([95, 5, true], [0, 700, true])).toBe("better");
    expect(verdictOf([0, 700, true], [95, 5, true])).toBe("worse");
    expect(verdictOf([95, 5, true], [0, 50])).toBeUndefined();
    expect(verdictOf([95, 5, true], [700, 1, true])).toBeUndefined();
  });

  it("is missing from every output, each of which says why", async () => {
    const suite = {
      ...presentFunctions({}),
      name: "mine.ts",
      title: "look-ups",
      plan: () => [ROW],
      prepare: async () => {},
      measure: () => async () => [],
    };
    const { findings, screen } = await syntheticRun({ suite, rows: [ROW] }, (_row, { name }) =>
      sampleOf(name === "hashed" ? [98, 2] : [1, 9]),
    );
    for (const text of [
      screen,
      toMarkdown([findings]),
      toLatex([findings]),
      toHtml(runDocument([findings])),
    ]) {
      expect(text).toMatch(/looks like set-up: 98\\?% of it does not grow/);
      expect(text).not.toMatch(
        /\dx |the speed of (hashed|scanned)|against scanned|ran (faster|slower)/,
      );
    }
    expect(parseCsv(toCsv([findings]))).toMatchObject([
      { program: "hashed", status: "set-up", verdict: "", ratio: "" },
      { program: "scanned", status: "measured" },
    ]);
  });
});

it("a function that waits is spared only if its work grows with the size", () => {
  const result = { size: 80, value: 50, answers: {}, hasChildren: false, versions: {} };
  const withCpuShare = (processor: number) =>
    outcomeOf(
      { lines: [result, { shares: { wall: 1, processor, hasWaited: true } }], error: "" },
      [],
      false,
    );
  expect(withCpuShare(0.1)).toHaveProperty("hasWaited");
  expect(withCpuShare(0.9)).not.toHaveProperty("hasWaited");
});

it("a function has both clocks, keeps its figure if the probe fails, and does not blame its waits on the machine", () => {
  const result = {
    size: 80,
    value: 50,
    processorValue: 2,
    answers: { 80: "1" },
    hasChildren: false,
    versions: {},
  };
  const outcome = outcomeOf(
    { lines: [result, { failure: "no such size" }], error: "exited" },
    [result],
    false,
  );
  expect(outcome).toMatchObject({ samples: [50], sharedResults: { time: { samples: [2] } } });
  expect(Object.keys(outcome)).toEqual(["kind", "samples", "work", "sharedResults"]);
});

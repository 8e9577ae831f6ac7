// The figures of a row whose programs have different numbers of rounds.

import * as fc from "fast-check";
import { expect, it } from "vitest";
import { judge } from "../../../src/tools/benchmark/judge.ts";
import { besideInWords } from "../../../src/tools/benchmark/report/blocks.ts";
import type { MeasuredProgram } from "../../../src/tools/benchmark/row.ts";
import { ONE_OPERATION } from "../../../src/tools/benchmark/work.ts";

const measured = (name: string, samples: number[]): MeasuredProgram => ({
  name,
  title: name,
  side: "ours",
  outcome: {
    kind: "measured",
    samples,
    work: ONE_OPERATION,
    beside: [{ what: "p99 latency", unit: "ms", samples }],
  },
});

it("the figures of a row come from the same rounds, so a machine that speeds up favours no program", () => {
  const programs: MeasuredProgram[] = [
    measured("slow", [20, 20, 160, 5, 5, 5, 5]),
    measured("fast", [5, 10, 20]),
    {
      name: "none",
      title: "none",
      side: "library",
      outcome: { kind: "cannot", reason: "no select" },
    },
  ];
  const row = judge(
    { name: "a", title: "a", operation: "a", unit: "ms", better: "lower", programs },
    [],
  );
  expect(row.programs.map(({ summary }) => summary?.median)).toEqual([20, 10, undefined]);
  expect(row.programs.map(({ summary }) => summary?.mean.toFixed(6))).toEqual([
    "40.000000",
    "10.000000",
    undefined,
  ]);
  expect(row.programs.map(besideInWords)).toEqual(["p99 40 ms", "p99 10 ms", ""]);
});

it("the quotient of two figures is their ratio, so that a table and a sentence never name different winners", async () => {
  const rounds = fc.array(
    fc.tuple(fc.integer({ min: 1, max: 1e6 }), fc.integer({ min: 1, max: 1e6 })),
    { minLength: 3 },
  );
  await fc.assert(
    fc.property(rounds, (pairs) => {
      const programs = ([0, 1] as const).map((i) =>
        measured(
          `${i}`,
          pairs.map((pair) => pair[i]),
        ),
      );
      const row = judge(
        {
          name: "a",
          title: "a",
          operation: "a",
          unit: "1/s",
          better: "higher",
          programs,
        },
        [{ one: "0", other: "1" }],
      );
      const [one = 0, other = 0] = row.programs.map(({ summary }) => summary?.mean);
      expect(one / other / (row.comparisons[0]?.ratio?.mean ?? 0)).toBeCloseTo(1, 9);
    }),
  );
});

it("a figure whose samples are not all positive is their median", () => {
  const programs = [measured("memory", [-8, 0, 24])];
  const plan = { name: "a", title: "a", operation: "a", unit: "B", better: "lower" } as const;
  expect(judge({ ...plan, programs }, []).programs[0]?.summary?.mean).toBe(0);
});

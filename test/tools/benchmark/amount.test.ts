// Human-readable figures.

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  amount,
  digits,
  estimateOf,
  figureOf,
  ratioText,
} from "../../../src/tools/benchmark/report/words.ts";
import type { Comparison, ProgramResult } from "../../../src/tools/benchmark/results.ts";

describe("amount", () => {
  it.each([
    [173.4, "ns", "173 ns"],
    [26_053, "ns", "26.1 µs"],
    [1.5e6, "ns", "1.5 ms"],
    [0.05, "ms", "50 µs"],
    [2.5e9, "ns", "2.5 s"],
    [515, "B", "515 B"],
    [15_712, "B", "15.7 kB"],
    [48_213, "1/s", "48,200/s"],
    [999.7, "us", "1 ms"],
    [0, "ns", "0 ns"],
    [3, "", "3"],
  ] as const)("shows %d %s as %s", (value, unit, shown) => {
    expect(amount(value, unit)).toBe(shown);
  });

  it("rounds by less than one percent", async () => {
    await fc.assert(
      fc.property(fc.double({ min: 1e-3, max: 1e12, noNaN: true }), (value) => {
        const shown = Number(digits(value).replaceAll(",", ""));
        expect(Math.abs(shown / value - 1)).toBeLessThan(0.01);
      }),
    );
  });
});

it.each([
  [[343_100, 343_300, 343_200, 343_400], "343,000/s"],
  [[330_000, 356_000, 340_000, 347_000], "340,000/s"],
  [[343_210], "340,000/s"],
])("the rounds %j support the digits of %s", (samples, shown) => {
  expect(estimateOf(samples, "1/s")).toBe(shown);
});

it("an interval just below 1 keeps its ends in order, and the ratio between them", () => {
  expect(ratioText({ mean: 0.997, low: 0.996, high: 0.998, rounds: 4 })).toBe(
    "0.997x (0.996 to 0.998)",
  );
});

it("a noisy figure keeps its third digit beside a ratio", () => {
  const program: ProgramResult = {
    name: "threads",
    title: "threads",
    side: "ours",
    deployment: "event loop",
    outcome: { kind: "measured", samples: [1.26e6, 1.36e6, 1.47e6], work: [] },
    summary: { mean: 1.36e6, median: 1.36e6, rounds: 3, min: 1.26e6, max: 1.47e6 },
  };
  const comparison = { ratio: { mean: 0.97, low: 0.95, high: 0.99, rounds: 3 } } as Comparison;
  expect(figureOf({ unit: "1/s", comparisons: [comparison] }, program)).toBe("1.36 M/s");
  expect(figureOf({ unit: "1/s", comparisons: [] }, program)).toBe("1.4 M/s");
});

/** Comparisons and ratios in words. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { comparisonInWords, figure } from "../../../src/tools/benchmark/report/words.ts";
import type { RowPlan } from "../../../src/tools/benchmark/row.ts";

type Row = Pick<RowPlan, "unit" | "better" | "clock">;

const computes: Row = { unit: "ns", better: "lower", clock: "processor" };
const memory: Row = { unit: "B", better: "lower" };

function wordsOf([mean = 0, low = 0, high = 0]: readonly number[], row = computes): string {
  return comparisonInWords(
    row,
    { title: "Go, one core", shortTitle: "Go" },
    { mean, low, high, rounds: 4 },
  );
}

describe("comparisonInWords", () => {
  it.each([
    [[1.5, 1.3, 1.8], computes, "1.50x the speed of Go (1.30 to 1.80)"],
    [[0.5, 0.4, 0.625], computes, "0.50x the speed of Go (0.40 to 0.63)"],
    [[1 / 1.04, 1 / 1.06, 1 / 1.004], computes, "close to Go, 0.96x (0.94 to 0.996)"],
    [
      [1 / 0.9, 1 / 0.95, 1 / 0.85],
      { unit: "1/s", better: "higher" },
      "1.11x the speed of Go (1.05 to 1.18)",
    ],
    [[1.01, 0.95, 1.08], computes, "close to Go, 1.01x (0.95 to 1.08)"],
    [[1, 0.8, 1.25], computes, "undecided against Go, 1.00x (0.80 to 1.25)"],
    [[1.2, 0.001, 1_900], computes, "undecided against Go, 1.20x (interval too wide)"],
    [[4, 3.2, 5], memory, "0.25x the size of Go (0.20 to 0.31)"],
    [[2, 0.8, 5], memory, "undecided against Go, 0.50x (0.20 to 1.25)"],
    [[2, 1.6, 2.5], { unit: "", better: "higher" }, "2.0x the size of Go (1.60 to 2.5)"],
  ] as const)("says of %j in %j: %s", (ratio, row, says) => {
    expect(wordsOf(ratio, row)).toBe(says);
  });

  it("always has the ratio, and says close only within 20%, for a lead of under 10% or none", async () => {
    const end = fc.double({ min: 0.7, max: 1.4, noNaN: true });
    await fc.assert(
      fc.property(end, end, fc.constantFrom(computes, memory), (a, b, row) => {
        const words = wordsOf([Math.sqrt(a * b), Math.min(a, b), Math.max(a, b)], row);
        expect(words).toMatch(/\dx .*\(\S+ to \S+\)$/);
        const [, mean = "1", low = "1", high = "1"] =
          /^close .* (\S+)x \((\S+) to (\S+)\)/.exec(words) ?? [];
        const isTie = (+low <= 1 && 1 <= +high) || (+mean >= 0.91 && +mean < 1.1);
        expect([0.83 <= +low && +high <= 1.2, isTie]).toEqual([true, true]);
      }),
      { numRuns: 1_000 },
    );
  });
});

it.each([
  [0.949, "0.95"],
  [1.04, "1.04"],
  [12.3, "12"],
  [0.0996, "0.10"],
  [168, "170"],
])("a ratio of %d is shown as %s", (ratio, shown) => {
  expect(figure(ratio)).toBe(shown);
});

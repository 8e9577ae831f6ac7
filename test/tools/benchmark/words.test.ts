/** Comparisons and ratios in words. */

import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { comparisonInWords, figure } from "../../../src/tools/benchmark/report/words.ts";
import type { RowPlan } from "../../../src/tools/benchmark/row.ts";

type Row = Pick<RowPlan, "unit" | "better" | "clock">;

const computes: Row = { unit: "ns", better: "lower", clock: "processor" };
const memory: Row = { unit: "B", better: "lower" };

function wordsOf([mean = 0, low = 0, high = 0]: readonly number[], row = computes): string {
  return comparisonInWords(row, { title: "Go, one core" }, { mean, low, high, rounds: 4 });
}

describe("comparisonInWords", () => {
  it.each([
    [[1.5, 1.3, 1.8], computes, "1.50x the speed of Go (1.30 to 1.80)"],
    [[0.5, 0.4, 0.625], computes, "0.50x the speed of Go (0.40 to 0.63)"],
    [[1 / 1.04, 1 / 1.06, 1 / 1.004], computes, "0.96x the speed of Go (0.94 to 0.996)"],
    [
      [1 / 0.9, 1 / 0.95, 1 / 0.85],
      { unit: "1/s", better: "higher" },
      "1.11x the speed of Go (1.05 to 1.18)",
    ],
    [[1.01, 0.95, 1.08], computes, "no difference from Go (0.95 to 1.08)"],
    [[1, 0.85, 1.2], computes, "undecided against Go (0.85 to 1.20)"],
    [[1.2, 0.001, 1_900], computes, "undecided against Go"],
    [[4, 3.2, 5], memory, "0.25x the size of Go (0.20 to 0.31)"],
    [[2, 0.8, 5], memory, "undecided against Go (0.20 to 1.25)"],
    [[2, 1.6, 2.5], { unit: "", better: "higher" }, "2.0x the size of Go (1.60 to 2.5)"],
  ] as const)("says of %j in %j: %s", (ratio, row, says) => {
    expect(wordsOf(ratio, row)).toBe(says);
  });

  it("says no difference only within 0.9 to 1.1, if the interval contains 1 or the lead rounds to 3%", () => {
    const end = fc.double({ min: 0.85, max: 1.15, noNaN: true });
    fc.assert(
      fc.property(end, end, fc.constantFrom(computes, memory), (a, b, row) => {
        const words = wordsOf([Math.sqrt(a * b), Math.min(a, b), Math.max(a, b)], row);
        const [, low = "1", high = "1"] = /^no difference .*\((\S+) to (\S+)\)/.exec(words) ?? [];
        const isTie = (+low <= 1 && 1 <= +high) || Math.abs(Math.sqrt(a * b) - 1) <= 0.036;
        expect([0.9 <= +low && +high <= 1.1, isTie]).toEqual([true, true]);
      }),
      { numRuns: 1_000 },
    );
  });
});

it.each([
  [0.949, "0.95"],
  [1.04, "1.04"],
  [12.3, "12"],
  [168, "170"],
])("a ratio of %d is shown as %s", (ratio, shown) => {
  expect(figure(ratio)).toBe(shown);
});

/** Answers and ratios in words. */

import { describe, expect, it } from "vitest";
import { verdictOf } from "../../src/measure/answer.ts";
import type { RowPlan, SubjectPlan } from "../../src/measure/suite.ts";
import { answerInWords, figure } from "../../src/measure/text/words.ts";

const go: SubjectPlan = { name: "go-1", title: "Go, one core", side: "language" };

function wordsOf(
  mean: number,
  low: number,
  high: number,
  row: Pick<RowPlan, "unit" | "better"> = { unit: "ns", better: "lower" },
): string {
  return answerInWords(row, go, verdictOf({ low, high }), { mean, low, high, rounds: 4 });
}

describe("answerInWords", () => {
  it.each([
    { says: "1.5 x as fast as Go (1.3 to 1.8)", ratio: [1.5, 1.3, 1.8] },
    { says: "2 x as slow as Go (1.6 to 2.5)", ratio: [0.5, 0.4, 0.625] },
    { says: "no difference from Go (0.95 to 1.08)", ratio: [1.01, 0.95, 1.08] },
    { says: "no clear difference from Go (0.85 to 1.2)", ratio: [1, 0.85, 1.2] },
    { says: "too noisy to compare with Go (0.7 to 1.9)", ratio: [1.2, 0.7, 1.9] },
    { says: "too noisy to compare with Go", ratio: [1.2, 0.001, 1_900] },
  ] as const)("says: $says", ({ says, ratio: [mean, low, high] }) => {
    expect(wordsOf(mean, low, high)).toBe(says);
  });

  it("compares memory by its size", () => {
    const memory = { unit: "B", better: "lower" } as const;
    expect(wordsOf(2, 0.8, 5, memory)).toBe("too noisy to compare with Go (0.2 to 1.3)");
    expect(wordsOf(4, 3.2, 5, memory)).toBe("0.25 x the memory of Go (0.2 to 0.31)");
    expect(wordsOf(0.5, 0.4, 0.625, memory)).toBe("2 x the memory of Go (1.6 to 2.5)");
  });

  it("compares plain numbers by their size", () => {
    const nodes = { unit: "", better: "higher" } as const;
    expect(wordsOf(2, 1.6, 2.5, nodes)).toBe("2 x the size of Go (1.6 to 2.5)");
  });
});

describe("figure", () => {
  it.each([
    [0.949, "0.95"],
    [1.04, "1.04"],
    [1.14, "1.14"],
    [1.23, "1.2"],
    [12.3, "12"],
    [168, "170"],
  ])("shows a ratio of %d as %s", (ratio, shown) => {
    expect(figure(ratio)).toBe(shown);
  });
});

// Sentences about code metrics.

import { describe, expect, it } from "vitest";
import { comparedCode, Facts } from "../../../site/paper/facts.ts";
import type { Totals } from "../../../src/metrics/measure.ts";
import { materialOf } from "../../measure/results.ts";

const real = await materialOf({});

/** Facts with the same value for every metric of an idiom. */
function codeFacts(go: number, threads: number): Facts {
  const totals = (of: number): Totals => ({
    lines: { physical: of, source: of, comment: of, blank: of },
    tokens: of,
    functions: of,
    cyclomatic: of,
    cyclomaticMax: of,
    cognitive: of,
    cognitiveMax: of,
    nesting: of,
  });
  const rows = [
    { label: "csp", totals: totals(go), files: [] },
    { label: "threads", totals: totals(threads), files: [] },
  ];
  return new Facts({
    ...real,
    comparisons: [{ kind: "twins", title: "both: all files", rows }],
  });
}

describe("comparedCode", () => {
  it.each([
    [
      900,
      1_200,
      "With threads, the idiom’s own part of a full node has 1,200 tokens; with goroutines, 900 (25 % less).",
    ],
    [
      150,
      100,
      "With threads, the idiom’s own part of a full node has 100 tokens; with goroutines, 150 (50 % more).",
    ],
    [
      100,
      100,
      "With goroutines as with threads, the idiom’s own part of a full node has 100 tokens.",
    ],
  ])("says which idiom has less code: %d and %d tokens", (go, threads, sentence) => {
    expect(comparedCode(codeFacts(go, threads), "tokens", "tokens")).toEqual([sentence]);
  });

  it("says nothing without a comparison", () => {
    const facts = new Facts({ ...real, comparisons: [] });
    expect(comparedCode(facts, "tokens", "tokens")).toEqual([]);
  });
});

// The terminal output of the comparison.

import { describe, expect, it } from "vitest";
import { renderDecided } from "../../../bench/cli/suites-display.ts";
import { renderRow } from "../../../src/tools/benchmark/report/blocks.ts";
import {
  renderFailures,
  renderMissing,
  renderRight,
} from "../../../src/tools/benchmark/report/summary.ts";
import type { ResultSet } from "../../../src/tools/benchmark/results.ts";
import { resultsOf } from "./results.ts";

const wide = 120;

function renderBlocks({ suites }: ResultSet, width: number): string {
  return suites.flatMap(({ rows }) => rows.map((row) => renderRow(row, width))).join("\n");
}

describe("the block of a row", () => {
  it("has the clock, and for each program its median, its p99 and all its comparisons", async () => {
    const beside = [{ what: "p99 latency", unit: "us", samples: [70] }] as const;
    const results = await resultsOf(
      { "channels/ping-pong": { ours: [100], "go-1": [300], python: [46_300] } },
      { measured: { beside } },
    );
    expect(renderBlocks(results, wide)).toMatch(
      /wall time per operation.*\n +ours +100 ns \(100 to 100\) +p99 70 µs\n +3\.0x .* go-1.*\n +460x .* python.*\n +go-1 +300 ns/,
    );
  });

  it("prints the size of the work in the heading", async () => {
    const work = [{ what: "primes found", unit: "", samples: [2_000] }] as const;
    const results = await resultsOf(
      { "channels/sieve": { ours: [1, 1, 1] } },
      { measured: { work } },
    );
    expect(renderBlocks(results, wide)).toMatch(/^Sieve, 2,000 primes found \(/);
  });

  it("wraps long lines at the width of the terminal, but at 100 columns at most", async () => {
    const title = "written-with-threads";
    const results = await resultsOf({
      "raft/commits": { [`${title}-1`]: [1, 1, 1], [`${title}-2`]: [2, 2, 2] },
    });
    for (const width of [40, 80, 100, 200]) {
      const lines = renderBlocks(results, width).split("\n");
      expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(
        Math.min(width, 100),
      );
      expect(lines.join(" ").replace(/ +/g, " ")).toContain(
        `2.0x the speed of ${title}-2 (2.0 to 2.0)`,
      );
    }
  });

  it("says why a program cannot do this, and marks failed ones", async () => {
    const results = await resultsOf({
      "threading/lock": {
        ours: [10, 10, 10],
        none: { kind: "cannot", reason: "it has no lock" },
        slow: { kind: "failed", reason: "wrong answer" },
      },
    });
    const block = renderBlocks(results, wide);
    expect(block).toMatch(/ours +10 ns/);
    expect(block).toMatch(/slow +FAILED/);
    expect(block).toMatch(/none +it has no lock/);
    expect(renderFailures(results)).toEqual(["FAILED lock, slow: wrong answer"]);
  });
});

describe("the summary", () => {
  it("counts the decided comparisons, and says why the others are open", async () => {
    const results = await resultsOf({
      "threading/lock": { ours: [10, 10, 10], other: [20, 20, 20] },
      "threading/queue": { ours: [10, 10, 30], other: [20, 10, 20] },
    });
    expect(renderDecided(results)).toBe(
      "1 of 2 comparisons decided; 1 undecided (add --rounds; --full takes hours).",
    );
  });

  it("says how to install missing programs", async () => {
    const results = await resultsOf({
      "threading/lock": {
        go: { kind: "not installed", what: "Go", debian: "golang" },
        python: { kind: "not installed", what: "Python", debian: "python3" },
      },
    });
    expect(renderMissing(results)).toBe(
      "Left out because not installed: Go, Python. On Debian and Ubuntu: apt install golang python3",
    );
  });

  it("reports only the number of correct answers for a quick run", async () => {
    const quick = { runLength: "quick" } as const;
    const right = await resultsOf({ "threading/lock": { ours: [10], other: [20] } }, quick);
    expect(renderRight(right)).toBe("All 2 programs gave the right answer.");
    const failed = { kind: "failed", reason: "wrong answer" } as const;
    const wrong = await resultsOf({ "threading/lock": { ours: [10], other: failed } }, quick);
    expect(renderRight(wrong)).toBe("1 program gave the right answer, 1 did not.");
  });
});

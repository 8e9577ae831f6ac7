/** Comparisons: the results of several suites, with an answer for each question. */

import { describe, expect, it } from "vitest";
import { headlinesOf } from "../../bench/headlines.ts";
import {
  type ComparisonRequest,
  comparisonOf,
  namesOf,
} from "../../src/cli/compare/rounds/comparison.ts";
import type { Outcome, RowPlan, Suite } from "../../src/cli/compare/rounds/suite.ts";
import { workOf } from "../../src/cli/compare/rounds/work.ts";
import { type Outcomes, suitesOf } from "./suites.ts";

const request: ComparisonRequest = {
  effort: "brief",
  styles: "usual",
  rounds: 3,
  only: null,
  peers: null,
  signal: new AbortController().signal,
};

async function resultsOf(found: Outcomes, changes: Partial<ComparisonRequest> = {}) {
  const comparison = comparisonOf({ ...request, ...changes }, suitesOf(found), headlinesOf);
  await comparison.measure(() => {});
  return comparison.results();
}

describe("a comparison", () => {
  it("contains the results of each suite, with medians, ranges and answers", async () => {
    const { suites, versions, ended, effort } = await resultsOf({
      "channels/ping-pong": { ours: [3, 1, 2], "go-1": [6, 2, 4] },
      "raft/failover": { ours: [7, 7, 7] },
    });
    expect(suites.map(({ name }) => name)).toEqual(["channels", "raft"]);
    const [row] = suites[0]?.rows ?? [];
    expect(row?.subjects[0]?.summary).toEqual({ median: 2, min: 1, max: 3 });
    expect(row?.answers).toEqual([
      {
        one: "ours",
        other: "go-1",
        verdict: "better",
        ratio: { mean: 2, low: 2, high: 2, rounds: 3 },
        words: "2 x as fast as go-1 (2 to 2)",
      },
    ]);
    expect(versions).toMatchObject({ channels: "1.0", raft: "1.0", Node: process.versions.node });
    expect({ ended, effort }).toEqual({ ended: "complete", effort: "brief" });
  });

  it("does not compare subjects that did different work, and says how it differed", async () => {
    const measured = (samples: number, each: number): Outcome => ({
      kind: "measured",
      samples: [samples],
      work: [workOf("messages a commit", each)],
    });
    const { suites } = await resultsOf({
      "raft/commits": { ours: measured(10, 2), theirs: measured(50, 7) },
    });
    expect(suites[0]?.rows[0]?.answers).toEqual([
      {
        one: "ours",
        other: "theirs",
        verdict: "different work",
        words: "not compared with theirs: 2 messages a commit, theirs 7",
      },
    ]);
  });

  it("has no answer for a subject that was not measured", async () => {
    const { suites } = await resultsOf({
      "channels/ping-pong": {
        ours: [1, 1],
        "go-1": { kind: "not installed", what: "Go", debian: "golang" },
      },
    });
    expect(suites[0]?.rows[0]?.answers).toEqual([]);
  });

  it("returns partial results if it is interrupted, and says so", async () => {
    const controller = new AbortController();
    controller.abort();
    const { suites, ended } = await resultsOf(
      { "channels/ping-pong": { ours: [1] } },
      { signal: controller.signal },
    );
    expect(suites[0]?.rows[0]?.subjects[0]?.outcome).toEqual({ kind: "not reached" });
    expect(ended).toBe("early");
  });

  it("can be limited to a suite, a row or a subject", async () => {
    const found: Outcomes = {
      "channels/ping-pong": { ours: [1], other: [1] },
      "channels/spawn": { ours: [1] },
      "raft/failover": { ours: [1] },
    };
    const rowsOf = async (changes: Partial<ComparisonRequest>) =>
      (await resultsOf(found, changes)).suites.flatMap((suite) =>
        suite.rows.map((row) => `${suite.name}/${row.name}: ${row.subjects.length}`),
      );
    expect(await rowsOf({ only: ["raft"] })).toEqual(["raft/failover: 1"]);
    expect(await rowsOf({ only: ["channels/spawn"] })).toEqual(["channels/spawn: 1"]);
    expect(await rowsOf({ only: ["channels/ping-pong"], peers: ["ours"] })).toEqual([
      "channels/ping-pong: 1",
    ]);
  });

  it("measures a row that shares another's results itself if the other row was not requested", async () => {
    const [suite] = suitesOf({ "raft/main": { ours: [1] }, "raft/same": { ours: [5] } });
    const plan = (): readonly RowPlan[] => {
      const [main, same] = (suite as Suite).plan("brief", "usual") as [RowPlan, RowPlan];
      return [main, { ...same, sameAs: main }];
    };
    const medianOf = async (only: ComparisonRequest["only"]) => {
      const comparison = comparisonOf({ ...request, only }, [{ ...(suite as Suite), plan }]);
      await comparison.measure(() => {});
      return comparison.results().suites[0]?.rows.at(-1)?.subjects[0]?.summary?.median;
    };
    expect(await medianOf(null)).toBe(1);
    expect(await medianOf(["raft/same"])).toBe(5);
  });

  it("draws no conclusions from a quick run", async () => {
    const { suites, headlines, notices } = await resultsOf(
      { "channels/ping-pong": { "ours-async": [1], "go-1": [1_000] } },
      { effort: "quick" },
    );
    expect(suites[0]?.rows[0]?.answers).toEqual([]);
    expect([...headlines, ...notices]).toEqual([]);
  });

  it("lists the names of all suites and rows", () => {
    expect(namesOf("full", suitesOf({ "channels/ping-pong": {}, "raft/failover": {} }))).toEqual([
      "channels",
      "channels/ping-pong",
      "raft",
      "raft/failover",
    ]);
  });
});

describe("a notice", () => {
  it("warns of a busy machine if all programs slowed down between the first and the last round", async () => {
    const busy = await resultsOf({
      "channels/ping-pong": { ours: [10, 11, 20], other: [5, 5, 8] },
    });
    expect(busy.notices).toEqual([expect.stringContaining("by a factor of 1.8")]);
    const quiet = await resultsOf({
      "channels/ping-pong": { ours: [10, 30, 11], other: [5, 5, 5] },
    });
    expect(quiet.notices).toEqual([]);
  });
});

describe("the headlines", () => {
  it("compare goroutine-kit with Go, and goroutines with threads", async () => {
    const { headlines } = await resultsOf({
      "channels/ping-pong": {
        "ours-generator": [10, 10],
        "ours-async": [30, 30],
        "go-1": [20, 20],
      },
      "channels/spawn": { "ours-generator": [10, 10], "ours-async": [10, 10], "go-1": [50, 50] },
      "raft/commit-throughput": { "csp-event-loop": [10, 10], "threads-event-loop": [15, 15] },
    });
    expect(headlines).toEqual([
      "Channels on one core: goroutine-kit is faster than Go in 2 of 2 workloads with generators (up to 5 x as fast), " +
        "and in 1 of 2 workloads with async functions (up to 5 x as fast).",
      "Raft written with goroutines: 1.5 x as fast as threads-event-loop (1.5 to 1.5).",
    ]);
  });
});

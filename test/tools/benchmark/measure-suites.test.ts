/** The results of several suites, with a comparison for each pair. */

import { once } from "node:events";
import { describe, expect, it } from "vitest";
import { selectPlan } from "../../../bench/cli/plan.ts";
import { headlinesOf } from "../../../bench/report/headlines.ts";
import { type SuitesRequest } from "../../../src/tools/benchmark/measure-suites.ts";
import { renderWarnings } from "../../../src/tools/benchmark/report/summary.ts";
import type { ResultSet } from "../../../src/tools/benchmark/results.ts";
import type { Outcome, RowPlan } from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { workOf } from "../../../src/tools/benchmark/work.ts";
import type { Selection } from "../../../src/tools/cli/compare/selection.ts";
import { type Outcomes, runSuites, suitesOf } from "./suites.ts";

const request: SuitesRequest = {
  runLength: "brief",
  rounds: 3,
  lanes: 1,
  signal: new AbortController().signal,
};

async function resultsOf(found: Outcomes, changes: Partial<SuitesRequest & Selection> = {}) {
  return runSuites({ ...request, headlinesOf, ...changes }, suitesOf(found));
}

describe("a comparison", () => {
  it("contains the results of each suite, with medians, ranges and comparisons", async () => {
    const { suites, versions, ended, runLength } = await resultsOf({
      "channels/ping-pong": { ours: [3, 1, 2], "go-1": [6, 2, 4] },
      "raft/failover": { ours: [7, 7, 7] },
    });
    expect(suites.map(({ name }) => name)).toEqual(["channels", "raft"]);
    const [row] = suites[0]?.rows ?? [];
    expect(row?.programs[0]?.summary).toEqual({
      mean: expect.closeTo(Math.cbrt(6)),
      median: 2,
      rounds: 3,
      min: 1,
      max: 3,
    });
    expect(row?.comparisons).toEqual([
      {
        one: "ours",
        other: "go-1",
        verdict: "better",
        ratio: { mean: 2, low: 2, high: 2, rounds: 3 },
        words: "2.0x the speed of go-1 (2.0 to 2.0)",
      },
    ]);
    expect(versions).toMatchObject({ channels: "1.0", raft: "1.0", Node: process.versions.node });
    expect({ ended, runLength }).toEqual({ ended: "complete", runLength: "brief" });
  });

  it("does not compare programs that did different work, and says how it differed", async () => {
    const measured = (samples: number, each: number): Outcome => ({
      kind: "measured",
      samples: [samples],
      work: [workOf("messages a commit", each)],
    });
    const { suites } = await resultsOf({
      "raft/commits": { ours: measured(10, 2), theirs: measured(50, 7) },
    });
    expect(suites[0]?.rows[0]?.comparisons).toEqual([
      {
        one: "ours",
        other: "theirs",
        verdict: "different work",
        words: "not compared with theirs: 2 messages a commit against 7",
      },
    ]);
  });

  it("has no comparison for a program that was not measured", async () => {
    const { suites } = await resultsOf({
      "channels/ping-pong": {
        ours: [1, 1],
        "go-1": { kind: "not installed", what: "Go", debian: "golang" },
      },
    });
    expect(suites[0]?.rows[0]?.comparisons).toEqual([]);
  });

  it("returns partial results if it is interrupted, and says so", async () => {
    const controller = new AbortController();
    controller.abort();
    const { suites, ended } = await resultsOf(
      { "channels/ping-pong": { ours: [1] } },
      { signal: controller.signal },
    );
    expect(suites[0]?.rows[0]?.programs[0]?.outcome).toEqual({ kind: "not reached" });
    expect(ended).toBe("early");
  });

  it("can be limited to a suite, a row or a program", async () => {
    const found: Outcomes = {
      "channels/ping-pong": { ours: [1], other: [1] },
      "channels/spawn": { ours: [1] },
      "raft/failover": { ours: [1] },
    };
    const rowsOf = async (changes: Partial<SuitesRequest & Selection>) =>
      (await resultsOf(found, changes)).suites.flatMap((suite) =>
        suite.rows.map((row) => `${suite.name}/${row.name}: ${row.programs.length}`),
      );
    expect(await rowsOf({ only: "raft" })).toEqual(["raft/failover: 1"]);
    expect(await rowsOf({ only: "channels/spawn" })).toEqual(["channels/spawn: 1"]);
    expect(await rowsOf({ only: "channels/ping-pong", peers: "ours" })).toEqual([
      "channels/ping-pong: 1",
    ]);
  });

  it("measures a row that shares another's results itself if the other row was not requested", async () => {
    const [suite] = suitesOf({ "raft/main": { ours: [1] }, "raft/same": { ours: [5] } });
    const plan = (): readonly RowPlan[] => {
      const [main, same] = (suite as Suite).plan("brief", "usual") as [RowPlan, RowPlan];
      return [main, { ...same, sameAs: main }];
    };
    const medianOf = async (only?: string) => {
      const { suites } = await runSuites({ ...request, only }, [{ ...(suite as Suite), plan }]);
      return suites[0]?.rows.at(-1)?.programs[0]?.summary?.median;
    };
    expect(await medianOf()).toBe(1);
    expect(await medianOf("raft/same")).toBe(5);
  });

  it("takes a row from the processes of another, and keeps it out of that one's results", async () => {
    const [suite] = suitesOf({ "raft/main": { ours: [1] }, "raft/few": { ours: [1] } }) as [Suite];
    const [main, few] = suite.plan("brief", "usual") as [RowPlan, RowPlan];
    let round = 0;
    const sampled = (sample: number) =>
      ({ kind: "measured", samples: [sample], work: [] }) as const;
    const { suites } = await runSuites(request, [
      {
        ...suite,
        plan: () => [main, { ...few, sameAs: main }],
        measure: () => async () => [
          { ...sampled(++round), sharedResults: { few: sampled(10 * round) } },
        ],
      },
    ]);
    expect(suites[0]?.rows.map(({ programs }) => programs[0]?.outcome)).toEqual([
      { kind: "measured", samples: [1, 2, 3], work: [] },
      { kind: "measured", samples: [10, 20, 30], work: [] },
    ]);
  });

  it("draws no conclusions from a quick run", async () => {
    const { suites, headlines, notices } = await resultsOf(
      { "channels/ping-pong": { "ours-async": [1], "go-1": [1_000] } },
      { runLength: "quick" },
    );
    expect(suites[0]?.rows[0]?.comparisons).toEqual([]);
    expect([...headlines, ...notices]).toEqual([]);
  });

  it("lists the names of all suites and rows", () => {
    const suites = suitesOf({ "channels/ping-pong": {}, "raft/failover": {} });
    expect(() => selectPlan(suites, { runLength: "full", only: "x" })).toThrow(
      /from channels, raft$/,
    );
    expect(() => selectPlan(suites, { runLength: "full", only: "raft/x" })).toThrow(
      /from failover$/,
    );
  });
});

describe("a notice", () => {
  it("reports a drift if a row is undecided and all programs slowed down between the first and the last round", async () => {
    const busy = await resultsOf({
      "channels/ping-pong": { ours: [10, 11, 20], other: [10, 12, 16] },
    });
    expect(busy.notices).toEqual([expect.stringContaining("by a factor of 1.8")]);
    const quiet = await resultsOf({
      "channels/ping-pong": { ours: [10, 30, 11], other: [12, 12, 12] },
    });
    expect(quiet.notices).toEqual([]);
  });
});

describe("the results of a run", () => {
  const two = () =>
    suitesOf({ "raft/a": { ours: [1], etcd: [2] }, "channels/b": { ours: [1] } }) as [Suite, Suite];
  const outcomesOf = ({ suites }: ResultSet) =>
    suites.map(({ rows }) => rows[0]?.programs[0]?.outcome);

  it("are shown row by row, before the next suite is built", async () => {
    const events: string[] = [];
    const suites = two().map((suite) => ({
      ...suite,
      prepare: async () => void events.push(`build ${suite.name}`),
    }));
    await runSuites(request, suites, { row: ({ name }) => events.push(name) });
    expect(events).toEqual(["build raft", "a", "build channels", "b"]);
  });

  it("survive a build that fails", async () => {
    const [first, second] = two();
    const broken = { ...first, prepare: () => Promise.reject(new Error("no compiler")) };
    expect(outcomesOf(await runSuites(request, [broken, second]))).toMatchObject([
      { kind: "failed", reason: "no compiler" },
      { kind: "measured" },
    ]);
  });

  it("name what the time limit cut off", async () => {
    const [first, second] = two();
    const stuck: Suite = {
      ...second,
      measure: () => (_row, _programs, signal) => once(signal, "abort").then(() => []),
    };
    const results = await runSuites({ ...request, limitMs: 1 }, [first, stuck]);
    expect(outcomesOf(results)).toMatchObject([{ kind: "measured" }, { kind: "not reached" }]);
    expect(renderWarnings(results).join(" ")).toMatch(
      /Not measured: channels\/b\. The machine was too slow/,
    );
  });

  it("have a row that the default run omits only if it is named", async () => {
    const suites = suitesOf({ "raft/a": { ours: [1] }, "raft/b": { ours: [1] } }).map((suite) => ({
      ...suite,
      defaultRows: () => ["b"],
    }));
    expect((await runSuites(request, suites)).suites[0]?.rows).toMatchObject([{ name: "b" }]);
    expect(outcomesOf(await runSuites({ ...request, only: "raft/a" }, suites))).toMatchObject([
      { kind: "measured" },
    ]);
  });

  it("warn of fewer than three rounds", async () => {
    expect((await runSuites({ ...request, rounds: 2 }, two())).notices).toEqual([
      expect.stringContaining("fewer than 3 rounds"),
    ]);
  });

  it.each([
    [8, ", with 4 messages a commit against 8"],
    [4.1, ""],
  ])(
    "have a ratio for two implementations of one job, and their messages if they differ: %d",
    async (theirs, says) => {
      const [suite] = two();
      const pairs = [{ one: "ours", other: "etcd", isSameJob: true }] as const;
      const counted: Suite = {
        ...suite,
        plan: (...args) => suite.plan(...args).map((row) => ({ ...row, pairs })),
        measure: () => async (_row, programs) =>
          programs.map(({ name }) => ({
            kind: "measured",
            samples: [name === "ours" ? 3 : 1],
            work: [workOf("messages a commit", name === "ours" ? 4 : theirs)],
          })),
      };
      const { suites } = await runSuites(request, [counted]);
      expect(suites[0]?.rows[0]?.comparisons[0]?.words).toBe(
        `0.33x the speed of etcd (0.33 to 0.33)${says}`,
      );
    },
  );
});

/** The reference, pooled from separate runs. */
// @module-tag slow

import { describe, expect, it } from "vitest";
import {
  objectionsToPooling,
  objectionsToUpdate,
  pooled,
  updated,
} from "../../bench/publish/pool.ts";
import { setupOf } from "../../bench/report/reference-run.ts";
import { comparisonBetween, rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { resultsOf } from "../tools/benchmark/results.ts";

const ROW = "small-raft/commit-throughput";

/** A run for each time of Python. Go's is always 1. */
function runsWith(...times: readonly number[]): Promise<ResultSet[]> {
  return Promise.all(
    times.map(async (python, i) => ({
      ...(await resultsOf({ [ROW]: { go: [1], python: [python] } })),
      startedAt: `2030-01-0${i + 1}T00:00:00.000Z`,
    })),
  );
}

const comparisonIn = (results: ResultSet, one: string, other: string) => {
  const row = rowIn(results.suites, ROW);
  return row && comparisonBetween(row, one, other);
};

describe("pooled runs", () => {
  it("have all rounds, and a headline with their pooled ratio", async () => {
    const results = pooled(await runsWith(4.8, 6.3, 5.2));
    expect(rowIn(results.suites, ROW)?.programs[1]?.summary).toMatchObject({
      rounds: 9,
      min: 4.8,
      max: 6.3,
    });
    expect(results.headlines[0]).toMatch(/runs at 5\.4x the speed of/);
  });

  it("have an interval that contains each run, from both sides", async () => {
    const results = pooled(await runsWith(4, 8, 5));
    const [ratio, inverse] = [
      comparisonIn(results, "go", "python"),
      comparisonIn(results, "python", "go"),
    ];
    expect([ratio?.ratio?.low, ratio?.ratio?.high]).toEqual([expect.closeTo(4), expect.closeTo(8)]);
    expect(inverse?.ratio?.runs).toEqual([0.25, 0.125, 0.2].map((run) => expect.closeTo(run)));
  });

  it.each([0, 1, 2])("keep a comparison that run %i left out", async (at) => {
    const runs = await runsWith(4, 8, 5);
    const expected = pooled(runs).suites;
    Object.assign(rowIn(runs[at]?.suites ?? [], ROW) as object, { comparisons: [] });
    expect(pooled(runs).suites).toEqual(expected);
  });

  it("have no winner if one run disagrees", async () => {
    const results = pooled(await runsWith(1.5, 1.5, 0.98));
    expect(comparisonIn(results, "go", "python")?.verdict).toBe("noisy");
  });
});

describe("runs are not pooled", () => {
  it("if they are too few, or one is given twice", async () => {
    const [a, b, c] = (await runsWith(1, 2, 3)) as [ResultSet, ResultSet, ResultSet];
    expect(objectionsToPooling([a, b, c])).toEqual([]);
    expect(objectionsToPooling([a, b])).toEqual(["3 separate runs are needed, not 2"]);
    expect(objectionsToPooling([a, b, c, c])).toEqual(["a run is given twice"]);
  });

  it.each([
    ["commits", { commit: "other" }],
    ["versions", { versions: { Node: "1" } }],
    ["programs", { suites: [] }],
  ])("if they have different %s", async (what, difference) => {
    const [a, b, c] = (await runsWith(1, 2, 3)) as [ResultSet, ResultSet, ResultSet];
    expect(objectionsToPooling([a, b, { ...c, ...difference }])).toEqual([
      `the runs have different ${what}`,
    ]);
  });

  it("if their samples would fall out of step", async () => {
    const runs = await runsWith(1, 2, 3);
    const outcome = rowIn(runs[0]?.suites ?? [], ROW)?.programs[0]?.outcome;
    Object.assign(outcome ?? {}, { samples: [1, 1, 1, 1] });
    expect(objectionsToPooling(runs)).toEqual([
      "the programs of a row have different numbers of rounds",
    ]);
  });
});

it("an update replaces and adds rows, keeps the others, and needs the same versions", async () => {
  const published = await resultsOf({ "a/old": { go: [1] }, "a/kept": { go: [2] } });
  const later = await resultsOf({
    "a/new": { go: [3] },
    "a/old": { go: [4] },
    "b/new": { go: [5] },
  });
  const { suites, updates } = updated(published, later, "again");
  expect(suites.map(({ rows }) => rows.map((row) => row.programs[0]?.summary?.mean))).toEqual([
    [4, 2, 3],
    [5],
  ]);
  expect(updates).toMatchObject([{ command: "again", startedAt: later.startedAt }]);
  const versions = { ...later.versions, "goroutine-kit": "99.0.0", a: "2.0" };
  expect(objectionsToUpdate(published, { ...later, versions })).toEqual([
    "a is 2.0, but the published run has 1.0",
  ]);
  expect(updated(published, { ...later, versions }, "again").versions).toEqual({
    ...published.versions,
    b: "1.0",
  });
});

it("a row is credited to the version that measured it last", async () => {
  const ids = ["raft/commit-latency", "raft/failover", "weight/import", "load/a@rate=1"];
  const run = await resultsOf(Object.fromEntries(ids.map((id) => [id, { go: [1] }])));
  const at = (version: string): ResultSet => ({ ...run, versions: { "goroutine-kit": version } });
  const once = updated(at("1"), at("2"), "reference --only raft/deployments,weight");
  const twice = updated(once, at("3"), "reference --only weight/import,load/a");
  const versionsOf = (...rows: string[]) => /kit (.*) on Node/.exec(setupOf(twice, rows))?.[1];
  expect(ids.map((id) => versionsOf(id))).toEqual(["2", "1", "3", "3"]);
  expect(versionsOf(...ids)).toBe("1, 2 and 3");
});

it("an update must not drop the figures of a program that is no longer installed", async () => {
  const missing = { kind: "not installed", what: "Go", debian: "" } as const;
  const withGo = await resultsOf({ "a/a": { ours: [1], go: [2] } });
  const without = await resultsOf({ "a/a": { ours: [1], go: missing } });
  expect(objectionsToUpdate(withGo, without)).toEqual([
    "go is not installed, but the published run has its figures",
  ]);
  expect(objectionsToUpdate(without, without)).toEqual([]);
});

// The file of published runs, and the ranges that come from it.

import { join } from "node:path";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { REFERENCE } from "../../bench/presets.ts";
import { historyText, objectionsTo, publishedWith, withRun } from "../../bench/publish/add-run.ts";
import { RESULTS_PAGES } from "../../bench/publish/results.ts";
import { pairTable } from "../../bench/publish/tables.ts";
import { rowIn } from "../../bench/report/figures/lookup.ts";
import { LIBRARIES } from "../../bench/report/libraries.ts";
import { withMeans } from "../../bench/report/means.ts";
import { isExact, MAIN_LINES } from "../../bench/report/published-rows.ts";
import {
  PUBLISHED_RUNS,
  type Published,
  type PublishedRun,
  rangeOf,
  readPublished,
} from "../../bench/report/published-runs.ts";
import type { ResultSet } from "../../src/tools/benchmark/results.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { type Outcomes, resultsOf } from "../tools/benchmark/results.ts";

const ROW = "channels/ping-pong";
const ORIGIN = { release: "1.0.0", cpu: "AMD EPYC", cores: 2, platform: "linux", node: "26.1.0" };
const day = (at: number) => new Date(Date.UTC(2030, 0, 1 + at)).toISOString();
const runOn = async (at: number, found: Outcomes) => ({
  ...(await resultsOf(found)),
  startedAt: day(at),
});

describe("a range", async () => {
  const reference = await resultsOf({
    [ROW]: { "ours-async": [1], "ours-generator": [1], "go-1": [1] },
  });
  /** Our program takes a time of 1 in each run, so the rival's time is our speed. */
  const publishedWith = (rival: string, speeds: readonly (number | null)[]) => ({
    ...reference,
    history: speeds.map((speed, at) => ({
      startedAt: day(at),
      commit: null,
      ...ORIGIN,
      figures: { [ROW]: { "ours-async": 1, [rival]: speed } },
    })),
  });
  const rangeWith = (rival: string, ...speeds: (number | null)[]) =>
    rangeOf(publishedWith(rival, speeds), ROW, "ours-async", rival);

  it("spans all runs, around their geometric mean", () => {
    expect(rangeWith("go-1", 2, 16, 2)).toMatchObject({
      low: 2,
      mean: expect.closeTo(4),
      high: 16,
      rounds: 3,
    });
  });

  it.each([
    ["ours-generator", [1.1, 1.5, 3], "better"],
    ["ours-generator", [1.05, 1.5, 3], "noisy"],
    ["ours-generator", [0.9, 0.5], "worse"],
    ["ours-generator", [0.95, 1.15], "close"],
    ["ours-generator", [2, 2, 0.5], "noisy"],
    ["go-1", [1.2, 3], "better"],
    ["go-1", [1.15, 3, 3], "noisy"],
    ["go-1", [3, 3, null], "noisy"],
  ])("against %s with the speeds %j is %s", (rival, speeds, verdict) => {
    expect(rangeWith(rival, ...speeds)?.verdict).toBe(verdict);
  });

  it("is missing unless most runs can be compared", () => {
    expect([rangeWith("go-1"), rangeWith("go-1", null)]).toEqual([undefined, undefined]);
    expect(rangeWith("go-1", 3, null)).toBeUndefined();
  });

  it("gives way to a remark in a table if the second program often could not be compared", () => {
    const line = ["Ping-pong", ROW, "ours-async", "go-1"] as const;
    const table = pairTable(publishedWith("go-1", [3, null]), [line], { one: "A", other: "B" });
    expect(table).toContain("often not comparable");
  });

  it("is the inverse from the other side, and so treats wins and losses alike", async () => {
    const speeds = fc.array(fc.integer({ min: 50, max: 200 }), { minLength: 1, maxLength: 10 });
    await fc.assert(
      fc.property(speeds, (percents) => {
        const published = publishedWith(
          "go-1",
          percents.map((each) => each / 100),
        );
        const ours = rangeOf(published, ROW, "ours-async", "go-1");
        const theirs = rangeOf(published, ROW, "go-1", "ours-async");
        expect(Number(ours?.low) * Number(theirs?.high)).toBeCloseTo(1);
        const swapped = { better: "worse", worse: "better" }[ours?.verdict as string];
        expect(theirs?.verdict).toBe(swapped ?? ours?.verdict);
      }),
    );
  });
});

describe("adding a run", () => {
  const added = (...args: Parameters<typeof publishedWith>) => publishedWith(...args) as Published;
  const VERSIONS = { "goroutine-kit": "1.0.0", Node: "26.1.0", piscina: "5.4.0" };
  const runOf = async (at: number, ours: number, changed = {}) => ({
    ...(await runOn(at, { [ROW]: { ours: [ours] } })),
    versions: { ...VERSIONS, ...changed },
  });
  const alone = (run: ResultSet) => ({ ...run, history: withRun([], run) });

  it("keeps all runs with the same versions, whatever their results and their order of arrival", async () => {
    const results = [1, 2, 1e6, 4, 5];
    const runs = await Promise.all(results.map((ours, at) => runOf(at, ours)));
    const orders = fc.shuffledSubarray(runs, { minLength: runs.length });
    await fc.assert(
      fc.property(orders, fc.boolean(), ([first, ...rest], hasAllRows) => {
        const { history } = rest.reduce((all, run) => added(all, run, hasAllRows), alone(first!));
        expect(history.map(({ figures }) => figures[ROW]?.["ours"])).toEqual(results);
        expect(JSON.parse(historyText(history))).toEqual(history);
      }),
      { numRuns: 10 },
    );
  });

  it.each(Object.entries(VERSIONS))("never mixes two versions of %s", async (name, version) => {
    const before = alone(await runOf(1, 1));
    const [older, newer] = [
      await runOf(0, 2, { [name]: "99" }),
      await runOf(2, 2, { [name]: "99" }),
    ];
    expect(publishedWith(before, newer, true)).toEqual(alone(newer));
    const refusal = `it has ${name} 99, not ${version}; only a newer run with every row`;
    expect(publishedWith(before, newer, false)).toContain(refusal);
    expect(publishedWith(before, older, true)).toContain(refusal);
  });

  it("adds a new row of a later release, and keeps it when a complete run of that release drops the others", async () => {
    const LATER = { ...VERSIONS, "goroutine-kit": "1.1.0" };
    const partial = { ...(await runOn(1, { "channels/spawn": { ours: [1] } })), versions: LATER };
    const releasesIn = ({ history }: Published) => history.map(({ release }) => release);
    const reference = await runOf(0, 1);
    const mixed = added(alone(reference), partial, false);
    expect([mixed.versions, releasesIn(mixed)]).toEqual([VERSIONS, ["1.0.0", "1.1.0"]]);
    // `npm run generate` adds the reference run again, which now has the later row too.
    expect(added(mixed, mixed, true)).toEqual(mixed);
    expect(releasesIn(added(mixed, await runOf(2, 1, LATER), true))).toEqual(["1.1.0", "1.1.0"]);
  });

  it("records its origin, and changes nothing the second time", async () => {
    const run = {
      ...(await runOn(0, { [ROW]: { ours: [1] } })),
      commit: "abc",
      versions: { Node: "24.1.0", "goroutine-kit": "1.2.3" },
    };
    const history = withRun([], run);
    const { cpu, cores, platform } = run.machine;
    expect(history).toMatchObject([
      { commit: "abc", release: "1.2.3", node: "24.1.0", cpu, cores, platform },
    ]);
    expect(withRun(history, run)).toEqual(history);
  });

  it("keeps no size of a bundle, and no unpublished row", async () => {
    const found = { "weight/bundle-go": { ours: [1] }, "a/b": { ours: [1] } };
    expect(withRun([], await runOn(0, found))).toEqual([]);
  });

  it("shows a new row at once, and leaves the figures of the others", async () => {
    const first = await runOn(0, { [ROW]: { ours: [1] } });
    const found = {
      [ROW]: { ours: [2] },
      "channels/spawn": { ours: [3] },
      "threading/queue": { ours: [4] },
      "a/b": { ours: [5] },
    };
    const { suites } = added({ ...first, history: [] }, await runOn(1, found), false);
    expect(suites.map(({ rows }) => rows.map((row) => row.programs[0]?.summary?.mean))).toEqual([
      [1, 3],
      [4],
    ]);
  });

  it("takes the size of a bundle from a newer run, even if that has no other row", async () => {
    const sized = (at: number) => runOn(at, { "weight/bundle-go": { ours: [10 + at] } });
    const before = { ...(await sized(1)), history: [] };
    const sizesAfter = async (at: number) =>
      added(before, await sized(at), false).suites[0]?.rows.map(
        (row) => row.programs[0]?.summary?.mean,
      );
    expect(await sizesAfter(2)).toEqual([expect.closeTo(12)]);
    expect(await sizesAfter(0)).toEqual([expect.closeTo(11)]);
  });

  it("never replaces the reference run with an older one", async () => {
    const [older, newer] = [
      await runOn(0, { [ROW]: { ours: [1] } }),
      await runOn(1, { [ROW]: { ours: [2] } }),
    ];
    expect(publishedWith({ ...newer, history: [] }, older, true)).toMatchObject(newer);
  });

  it("keeps no figure of a saturated cluster", () => {
    const [run] = withRun([], readPublished());
    const figuresAt = (rate: number) =>
      Object.values(run?.figures[`load/commit-latency@rate=${rate}`] ?? {});
    expect(figuresAt(2_000_000)).toEqual([null, null]);
    expect(figuresAt(10_000)).toEqual([expect.any(Number), expect.any(Number)]);
  });

  it("shows a saturated cluster's own figure, even if other runs kept up", () => {
    const id = "load/commit-latency@rate=2000000";
    const published = readPublished();
    const figures = { [id]: { "csp-event-loop": 0.1, "threads-event-loop": 0.1 } };
    const others = [0, 1, 2, 3].map((at) => ({
      ...ORIGIN,
      startedAt: day(at),
      commit: null,
      figures,
    }));
    const shown = withMeans({ ...published, history: [...published.history, ...others] });
    expect(rowIn(shown.suites, id)?.programs).toEqual(rowIn(published.suites, id)?.programs ?? []);
  });

  it("is refused if the run is incomplete or has a failure", async () => {
    const sound = await resultsOf({ [ROW]: { ours: [1] } });
    expect(objectionsTo(sound, [ROW])).toEqual([]);
    expect(objectionsTo({ ...sound, ended: "early" }, ["raft/b"])).toEqual([
      "it ended early",
      "raft/b is missing",
    ]);
    const failed = await resultsOf({ [ROW]: { ours: { kind: "failed", reason: "wrong" } } });
    expect(objectionsTo(failed, [])).toEqual([`${ROW} has a failure or fewer than 3 rounds`]);
  });

  it.each([
    ["a complete run", [2], true, day(1)],
    ["a run of some rows", [2], false, day(0)],
    ["a run without Go", { kind: "not installed", what: "Go", debian: "" }, true, day(0)],
  ] as const)(
    "after %s, takes the absolute figures from one run",
    async (_, go, hasAllRows, source) => {
      const first = await runOn(0, { [ROW]: { ours: [1], go: [1] } });
      const second = await runOn(1, { [ROW]: { ours: [2], go } });
      const { history, ...reference } = added(
        { ...first, history: withRun([], first) },
        second,
        hasAllRows,
      );
      expect(reference).toEqual([first, second].find(({ startedAt }) => startedAt === source));
      expect(history.map(({ figures }) => figures[ROW]?.["ours"])).toEqual([1, 2]);
    },
  );
});

it("the method counts the runs of the row with the fewest, and names every set-up", () => {
  const entry = (at: number, ids: string[], origin: Partial<PublishedRun> = {}) => ({
    ...{ startedAt: day(at), commit: "abcdef012", ...ORIGIN, ...origin },
    figures: Object.fromEntries(ids.map((id) => [id, {}])),
  });
  const first = entry(0, ["a/x", "b/x"], { cpu: "Intel(R) Xeon(R) CPU @ 2GHz" });
  const history = [
    first,
    entry(1, ["a/x", "b/x"]),
    entry(2, ["b/x"], { cores: 4 }),
    ...[3, 4].map((at) => entry(at, ["c/x"], { release: "1.1.0", commit: `${at}` })),
  ];
  expect(
    RESULTS_PAGES["docs/results.md"]?.["method"]?.({
      ...readPublished(),
      versions: { "goroutine-kit": "1.0.0" },
      history,
    }),
  ).toContain(
    "Each mean covers at least 2 runs of goroutine-kit 1.0.0 (commit abcdef0), on Linux with Node 26 and 2 or 4 cores of an AMD EPYC or an Intel Xeon. " +
      "Where a table says so, the runs are of 1.1.0 (commit 3 and 4), on Linux with Node 26 and 2 cores of an AMD EPYC.",
  );
});

describe("the published runs", () => {
  const published = readPublished();
  const runsOf = (id: string) => published.history.filter(({ figures }) => id in figures);

  it("include the reference run, and are saved in their usual form", () => {
    expect(published.history.map(({ startedAt }) => startedAt)).toContain(published.startedAt);
    expect(readText(join(ROOT, PUBLISHED_RUNS)) === historyText(published.history)).toBe(true);
  });

  it("have one Node, one release for each row, a commit, and different start times", () => {
    const { history, versions } = published;
    expect(history.map(({ node, commit }) => [node, commit?.length])).toEqual(
      history.map(() => [versions["Node"], 40]),
    );
    const ids = history.flatMap(({ figures }) => Object.keys(figures));
    expect(ids.filter((id) => new Set(runsOf(id).map(({ release }) => release)).size > 1)).toEqual(
      [],
    );
    expect(new Set(history.map(({ startedAt }) => startedAt)).size).toBe(history.length);
  });

  it("are those that adding a run would keep", () => {
    expect(withRun(published.history, published)).toEqual(published.history);
  });

  it("are at least three for every timed row", () => {
    const ids = published.suites.flatMap(({ name, rows }) =>
      rows.map((row) => `${name}/${row.name}`),
    );
    expect(published.suites.map(({ name }) => name).sort()).toEqual(Object.keys(REFERENCE).sort());
    expect(ids.filter((id) => !isExact(id) && runsOf(id).length < 3)).toEqual([]);
  });

  it("are at least five for every timed row of the README", () => {
    const ids = [...MAIN_LINES.map(([, , id]) => id), ...LIBRARIES.map(({ id }) => id)];
    expect(ids.filter((id) => !isExact(id) && runsOf(id).length < 5)).toEqual([]);
  });
});

it("the guide's sample of a run shows the published ranges", () => {
  const published = readPublished();
  const ranges = MAIN_LINES.slice(0, 2).map(([, , id, one, other]) => {
    const { low, high } = rangeOf(published, id, one, other) ?? {};
    return `${low?.toFixed(2)}–${high?.toFixed(2)}`;
  });
  expect(readText(join(ROOT, "docs/benchmarks.md")).match(/\d\.\d\d–\d\.\d\d/g)).toEqual(ranges);
});

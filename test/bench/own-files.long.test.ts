// The tables and baselines of a reader's own Rafts, from synthetic measurements.

import { join } from "node:path";
import { expect, it } from "vitest";
import { sessionOf } from "../../bench/cli/options.ts";
import { measureSuites } from "../../src/tools/benchmark/measure-suites.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import type { MeasureRound } from "../../src/tools/benchmark/row.ts";
import { toJson } from "../../src/tools/benchmark/saved-names.ts";
import { folderWith } from "../temporary-folder.ts";
import { costing, parseCsv, syntheticRun } from "./synthetic-run.ts";

function session(names: readonly string[], options = {}) {
  const folder = folderWith(Object.fromEntries(names.map((name) => [name, ""])));
  return sessionOf(
    names.map((name) => join(folder, name)),
    { only: "throughput", ...options },
  );
}

async function savedRun(names: readonly string[]): Promise<string> {
  const { findings } = await syntheticRun(await session(names), costing({ yours: [2] }));
  return join(folderWith({ "run.json": toJson(findings.results) }), "run.json");
}

it.each([
  [{}, ["throughput cpu", "throughput-wall wall"]],
  [{ delay: "5ms" }, ["throughput wall", "throughput-cpu cpu"]],
])(
  "with %j, wall time comes first, and the CSV's throughput has its usual clock",
  async (options, exported) => {
    const { screen, findings } = await syntheticRun(
      await session(["a.ts"], options),
      (row, ...rest) => ({
        ...costing()(row, ...rest),
        samples: [row.clock === "wall" ? 320 : 45_000],
      }),
    );
    expect(screen).toMatch(/Throughput \(wall.* 320\/s.*\nThroughput \(CPU.* 45,000\/s/);
    const own = parseCsv(toCsv([findings])).filter(({ program }) => program === "a.ts");
    expect(own.map(({ metric, clock }) => `${metric} ${clock}`)).toEqual(exported);
  },
);

it("--lang adds examples, and files of one name are told apart by their paths", async () => {
  const { rows } = await session(["x/raft.ts", "y/raft.ts", "b.ts"], { lang: "ts" });
  expect(rows[0]?.programs.map(({ title }) => title)).toEqual([
    expect.stringMatching(/x.raft\.ts$/),
    expect.stringMatching(/y.raft\.ts$/),
    "b.ts",
    "TypeScript with channels",
    "TypeScript with a lock",
  ]);
});

it("an earlier file keeps its own name as a baseline", async () => {
  const { screen, findings } = await syntheticRun(
    await session(["new.ts"], { against: await savedRun(["old.ts"]) }),
  );
  expect(screen).toContain("new.ts against old.ts");
  expect(parseCsv(toCsv([findings]))[0]).toMatchObject({
    program: "new.ts",
    baseline: "old.ts (saved run)",
  });
});

it("several files find their baselines by name, in any order", async () => {
  const { findings } = await syntheticRun(
    await session(["c.ts", "b.ts", "a.ts"], { against: await savedRun(["a.ts", "b.ts"]) }),
  );
  expect(
    parseCsv(toCsv([findings]))
      .slice(0, 3)
      .map(({ verdict }) => verdict),
  ).toEqual(["", "no difference", "faster"]);
});

it.each([
  [undefined, "channel", "TypeScript example with channels"],
  ["locks", "lock", "TypeScript example with a lock"],
])(
  "with --style %s, the outputs name the %s example, whatever the file imports",
  async (style, word, title) => {
    const folder = folderWith({ "a.ts": 'import { Lock } from "goroutine-kit/threading";' });
    const { screen, findings } = await syntheticRun(
      await sessionOf([join(folder, "a.ts")], { style }),
    );
    expect(findings.suite.title).toContain(`(${word} style)`);
    expect(screen).toMatch(new RegExp(`your Raft +${word} style`));
    expect(parseCsv(toCsv([findings]))[0]).toMatchObject({ baseline: title });
  },
);

it.each([{}, { lang: "ts" }])("--style gives several files one example, with %j", async (more) => {
  const { rows } = await session(["a.ts", "b.ts"], { style: "locks", ...more });
  expect(rows[0]?.programs.map(({ name }) => name)).toEqual(["yours", "yours2", "threads"]);
});

it("--style needs a known style, and files", async () => {
  await expect(session(["a.ts"], { style: "actors" })).rejects.toThrow(
    "choose from channels, locks",
  );
  await expect(sessionOf("raft", { style: "locks" })).rejects.toThrow("beside your own Rafts");
});

it.each([
  [1, /^Kept 1 finished round of .* too few to quote\.$/],
  [5, /^Kept 5 finished rounds of the interrupted row \(.*\)\.$/],
])("Ctrl-C keeps %i of 50 rounds, and says so", async (finished, notice) => {
  const { suite, rows } = await session(["a.ts"]);
  const stop = new AbortController();
  const measure: MeasureRound = async (row, programs) =>
    programs.map((each) => costing()(row, each, 0));
  const { notices, suites } = await measureSuites(
    { runLength: "brief", rounds: 50, lanes: 1, signal: stop.signal },
    [{ suite: { ...suite, prepare: async () => {}, measure: () => measure }, rows }],
    { round: ({ round }) => round > finished && stop.abort() },
  );
  expect(suites[0]?.rows[0]?.programs[0]?.summary?.rounds).toBe(finished);
  expect(notices[0]).toMatch(notice);
});

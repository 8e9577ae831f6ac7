/** The rows that only the reference run has. */

import { execFileSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { BENCH_DIST, buildPrograms } from "../../bench/build.ts";
import { sessionOf } from "../../bench/cli/options.ts";
import { readSavedRun } from "../../bench/cli/saved-run.ts";
import { REFERENCE } from "../../bench/presets.ts";
import { suitesOf } from "../../bench/suites.ts";
import { machine } from "../../src/tools/benchmark/results.ts";
import type { Measured, VariantSet } from "../../src/tools/benchmark/row.ts";
import type { Suite } from "../../src/tools/benchmark/suite.ts";
import { BYTES, MESSAGES } from "../../src/tools/benchmark/work.ts";
import { runSuites } from "../tools/benchmark/suites.ts";

const SUITES = suitesOf(REFERENCE);

function find(id: string, variants: VariantSet = "usual") {
  const [suiteName, name = ""] = id.split("/");
  const suite = SUITES.find((each) => each.name === suiteName) as Suite;
  const row = suite.plan("brief", variants).find((each) => each.name === name);
  return { suite, name, row, programs: row?.programs.map((program) => program.name) };
}

/** Measures one round, and returns the outcomes of a row by program. Those that are not installed are missing. */
async function measured(id: string, names: readonly string[], beside: readonly string[] = []) {
  const { signal } = new AbortController();
  const only = [id, ...beside].join();
  const { suites } = await runSuites(
    { runLength: "brief", rounds: 1, only, peers: names.join(), signal },
    SUITES,
  );
  const programs = suites[0]?.rows.find(({ name }) => name === find(id).name)?.programs ?? [];
  const installed = programs.filter(({ outcome }) => outcome.kind !== "not installed");
  for (const { outcome } of installed) expect(outcome).toMatchObject({ kind: "measured" });
  return installed.map(({ outcome }) => outcome as Measured);
}

describe("the reference run", { timeout: 300_000 }, () => {
  it("compares failover with etcd's, but not between the idioms", () => {
    const { suite, name } = find("raft/failover");
    const row = suite.plan("full", "all").find((each) => each.name === name);
    expect(row?.pairs.map(({ one }) => one)).toEqual(["etcd-raft", "etcd-raft"]);
  });

  it("has at least three rounds of each row", async () => {
    const outcome = { kind: "measured", samples: [1], work: [] } as const;
    const suites = SUITES.map(
      (suite): Suite => ({
        ...suite,
        prepare: async () => {},
        measure: () => async (_row, programs) => programs.map(() => outcome),
      }),
    );
    const { signal } = new AbortController();
    const results = await runSuites(
      {
        runLength: "brief",
        rounds: null,
        signal,
        machine: { ...machine(), cores: 2 },
      },
      suites,
    );
    const rounds = results.suites.flatMap((suite) =>
      suite.rows.map(({ name, programs }) => {
        const counts = programs.map((program) => program.summary?.rounds ?? 0);
        return [`${suite.name}/${name}`, Math.min(...counts)] as const;
      }),
    );
    expect(
      rounds.filter(([id, count]) => count < (/^(elections|scale)\//.test(id) ? 1 : 3)),
    ).toEqual([]);
  });

  it("has both Rafts over TCP and disk, with JSON commands that all nodes apply", async () => {
    const outcomes = await measured("raft/commit-throughput-deployed", ["csp-tcp", "threads-tcp"]);
    const bytes = outcomes.map(({ work }) => work.find(({ what }) => what === BYTES)?.samples[0]);
    // Each of two followers gets the command.
    expect(bytes.map((each = 0) => each > 2 * 130 && each < 2 * 170)).toEqual([true, true]);
  });

  it("has the rules alone, unlike the default run", async () => {
    const rules = ["go-rules", "python-rules"];
    const id = "small-raft/commit-throughput";
    expect(find(id).programs?.slice(-2)).toEqual(rules);
    expect(find(id, "main").programs?.filter((name) => rules.includes(name))).toEqual([]);
    for (const { work } of await measured(id, rules))
      expect(work.find(({ what }) => what === MESSAGES)?.samples).toEqual([4]);
  });

  it.runIf(process.platform === "linux")(
    "has the peak memory of a Raft's own process, and not that of its parent",
    async () => {
      const ballast = Buffer.alloc(400e6, 1);
      const names = ["csp-event-loop", "etcd-raft"];
      const outcomes = await measured("raft/peak-memory", names, ["raft/commit-throughput"]);
      expect(outcomes.length).toBeGreaterThan(0);
      for (const { samples } of outcomes) {
        expect(samples[0]).toBeGreaterThan(5e6);
        expect(samples[0]).toBeLessThan(ballast.length);
      }
    },
  );
});

describe("a published row", () => {
  const published = readSavedRun("site/reference-run.json").suites.flatMap((suite) =>
    suite.rows.map((row) => ({ suite: suite.name, row })),
  );

  it("is measured again as SUITE/ROW, with the same programs", async () => {
    for (const { suite, row } of published)
      expect((await sessionOf(`${suite}/${row.name}`, {})).rows).toMatchObject([
        { name: row.name, programs: row.programs.map(({ name }) => ({ name })) },
      ]);
  });

  it.each([{}, { quick: true }, { full: true }])("is known to --only with %j", async (options) => {
    for (const {
      suite,
      row: { name },
    } of published) {
      expect((await sessionOf(suite, { ...options, only: name })).rows).toMatchObject([{ name }]);
      expect(
        (await sessionOf(undefined, { ...options, only: `${suite}/${name}` })).rows,
      ).toMatchObject([{ name }]);
    }
  });

  it("refuses a parameter instead of ignoring it", async () => {
    await expect(sessionOf("raft", { only: "commit-throughput-disk", nodes: "5" })).rejects.toThrow(
      "--nodes does not apply to the row commit-throughput-disk, whose setting is fixed",
    );
  });
});

it("the harness loads the published build", { timeout: 300_000 }, async () => {
  await buildPrograms();
  const script = `
    const [harness, published] = [await import("./src/raft/csp/index.js"), await import("./dist/raft/csp/index.js")];
    console.log(harness.newNode === published.newNode, import.meta.resolve("goroutine-kit"));`;
  const args = ["--input-type=module", "-e", script];
  expect(execFileSync(process.execPath, args, { cwd: BENCH_DIST, encoding: "utf8" })).toMatch(
    /^true .*bench\/dist\/dist\/index\.js\n$/,
  );
});

// Every output states the cores that the programs got, which are rarely all those of the machine.

import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, it } from "vitest";
import { savedReport } from "../../bench/cli/options.ts";
import { writeRunPage } from "../../bench/report/run-page.ts";
import { toCsv } from "../../src/tools/benchmark/report/csv.ts";
import { toLatex, toMarkdown } from "../../src/tools/benchmark/report/exports.ts";
import { Findings } from "../../src/tools/benchmark/report/findings.ts";
import type { Machine } from "../../src/tools/benchmark/results.ts";
import { folderWith } from "../temporary-folder.ts";
import { parseCsv, raft, syntheticRun } from "./synthetic-run.ts";

function on(machine: Partial<Machine>, { results, suite, presentation }: Findings): Findings {
  const changed = { ...results.machine, cores: 8, canPin: true, ...machine };
  return new Findings({ ...results, machine: changed }, suite, presentation);
}

/** The rows of the reference run whose names start with `row`. */
function published(name: string, row = ""): Findings {
  const { results, suite, presentation } = savedReport("site/reference-run.json", {}).find(
    (each) => each.suite.name === name,
  ) as Findings;
  const rows = suite.rows.filter((each) => each.name.startsWith(row));
  return new Findings(results, { ...suite, rows }, presentation);
}

it("the terminal, the page, its charts and each export say that a Raft ran on one core", async () => {
  const run = await syntheticRun(await raft());
  expect(run.findings.cores).toMatch(/^Each program/);
  expect(run.screen).toContain(run.findings.cores);
  const report = [on({}, run.findings)];
  const page = await writeRunPage(report, join(folderWith({}), "run.json"));
  const files = [page, join(dirname(page), "throughput.svg")].map((file) =>
    readFileSync(file, "utf8"),
  );
  for (const text of [toMarkdown(report), toLatex(report), ...files]) {
    expect(text).toContain("Each program ran on one core.");
    expect(text).not.toContain("on 8 cores");
  }
  const records = parseCsv(toCsv(report));
  expect(Object.keys(records[0] ?? {}).slice(-2)).toEqual(["command", "cores"]);
  expect(new Set(records.map(({ cores }) => cores))).toEqual(new Set(["1"]));
});

it("a log on disk gets all cores, for the threads that write it", async () => {
  const { findings } = await syntheticRun(await raft({ disk: true, only: "throughput" }));
  expect(on({}, findings).cores).toBe("Each program could use all 8 cores.");
});

it.each([
  ["small-raft", "commit", "Each program ran on one core (GOMAXPROCS=1 in Go)."],
  ["small-raft", "two-cores", "These could use 2 cores: “Go on two cores”, "],
  ["raft", "commit-throughput-disk", "Each program could use all 8 cores."],
  ["raft", "commit-throughput-workers", "Each program could use all 8 cores."],
  [
    "everyday",
    "",
    "These could use all 8 cores: “small worker calls, back to back”, “to a worker and back",
  ],
  ["cores", "", "Each program could use 2 cores."],
  ["weight", "", "Each program could use all 8 cores."],
])("in %s/%s: %s", (suite, row, sentence) => {
  expect(on({}, published(suite, row)).cores).toContain(sentence);
});

it("without pinning, only Go is limited", () => {
  const findings = on({ canPin: false }, published("small-raft", "commit-latency"));
  expect(findings.cores).toBe(
    "The programs were not pinned and could use all 8 cores, except where GOMAXPROCS limited Go to one core.",
  );
  const cores = parseCsv(toCsv([findings])).map(({ program, cores }) => [program, cores]);
  expect(Object.fromEntries(cores)).toMatchObject({
    "Go with channels": "1",
    "Python with a lock": "8",
  });
});

it("virtual time needs no statement", () => {
  expect(published("elections").cores).toBe("");
});

/**
 * The command of a single suite, `npm run bench:...`: measures the suite, prints a table for each row, and
 * writes the results. Exits with 1 if an answer was wrong or a process failed.
 */

import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type ComparisonRequest, comparisonOf } from "../../src/cli/compare/rounds/comparison.ts";
import type { Effort, Outcome, Row, Suite } from "../../src/cli/compare/rounds/suite.ts";
import { ROOT } from "../build.ts";
import { readChoice, readRounds, readValues, runCommand } from "../harness/command-line.ts";
import { runShown } from "./progress.ts";
import { rowTable } from "./table.ts";

export interface SuiteCommand {
  readonly suite: Suite;
  /** The subject that ratios refer to; null for none. */
  readonly reference: string | null;
  /** Returns the text to print after all rows, or "". */
  readonly conclusion: (rows: readonly Row[]) => string;
}

interface Options {
  readonly request: ComparisonRequest;
  readonly jsonFile: string;
}

/** Runs the benchmark with the command line of this process. */
export async function runSuiteCommand(command: SuiteCommand): Promise<void> {
  const usage = usageOf(command.suite);
  await runCommand(usage, () => benchmark(command, usage));
}

function usageOf(suite: Suite): string {
  const name = `npm run bench:${suite.name}`;
  return `usage: ${name} -- [--brief] [--rounds N] [--only ROW,...] [--peers PEER,...] [--json FILE]
       ${name} -- --smoke

  --rounds  the number of rounds, 5 by default; each round measures every program once
  --only    measure only these rows:
${listed(suite.rows)}
  --peers   measure only these programs:
${listed(peersOf(suite))}
  --brief   measure fewer rows in less time, as \`npm start\` does
  --json    the file for the results; by default in bench/results
  --smoke   run everything once on a small input to check the answers; compares nothing
  --help    show this help`;
}

function listed(names: readonly string[]): string {
  return names.map((name) => `              ${name}`).join("\n");
}

function peersOf(suite: Suite): readonly string[] {
  const subjects = suite.plan("full", "all").flatMap((row) => row.subjects);
  return [...new Set(subjects.map(({ name }) => name))];
}

function readOptions({ suite }: SuiteCommand, usage: string): Options {
  const values = readValues(
    {
      rounds: { type: "string", default: "5" },
      only: { type: "string" },
      peers: { type: "string" },
      json: { type: "string" },
      brief: { type: "boolean", default: false },
      smoke: { type: "boolean", default: false },
    },
    usage,
  );
  const rounds = readRounds(values.rounds);
  const effort: Effort = values.smoke ? "quick" : values.brief ? "brief" : "full";
  const rows = suite.plan(effort, "all").map(({ name }) => name);
  const only = readChoice("--only", values.only, rows);
  return {
    request: {
      effort,
      styles: "all",
      rounds: values.smoke ? 1 : rounds,
      only: values.only === undefined ? null : only.map((row) => `${suite.name}/${row}`),
      peers: readChoice("--peers", values.peers, peersOf(suite)),
      signal: new AbortController().signal,
    },
    jsonFile: values.json ?? join(ROOT, "bench", "results", `${suite.name}-${effort}.json`),
  };
}

async function benchmark(command: SuiteCommand, usage: string): Promise<void> {
  const { suite, reference, conclusion } = command;
  const { request, jsonFile } = readOptions(command, usage);
  const comparison = comparisonOf(request, [suite]);
  const plain = process.stdout.isTTY ? null : (line: string) => console.log(line);
  await runShown(comparison, request.signal, plain);
  const results = comparison.results();
  const rows = results.suites.flatMap((found) => found.rows);
  if (request.effort !== "quick") {
    const tables = rows.map((row) => rowTable(row, reference));
    console.log(`\n${[...tables, conclusion(rows)].join("\n\n")}`);
  }
  await mkdir(dirname(jsonFile), { recursive: true });
  await writeFile(jsonFile, `${JSON.stringify(results, null, 2)}\n`);
  conclude(rows);
  console.log(`Results: ${jsonFile}`);
}

/** Prints the number of outcomes and all failures, and sets the exit status. */
function conclude(rows: readonly Row[]): void {
  const outcomes = rows.flatMap((row) =>
    row.subjects.map(({ title, outcome }) => ({ where: `${row.name}, ${title}`, outcome })),
  );
  const count = (kind: Outcome["kind"]) =>
    outcomes.filter(({ outcome }) => outcome.kind === kind).length;
  console.log(
    `${count("measured")} right answers, ${count("failed")} failed, ` +
      `${count("cannot")} not supported, ${count("not installed")} not installed`,
  );
  for (const { where, outcome } of outcomes) {
    if (outcome.kind === "failed") console.error(`FAILED ${where}: ${outcome.reason}`);
  }
  process.exitCode = count("failed") === 0 ? 0 : 1;
}

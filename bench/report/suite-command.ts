/**
 * The command of a single suite, `npm run bench:...`: measures the suite, prints a table for each row, and
 * writes the results. Exits with 1 if an answer was wrong or a process failed.
 */

import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { terminalOf } from "../../src/cli/terminal.ts";
import { type ComparisonRequest, runComparison } from "../../src/measure/comparison.ts";
import { Display } from "../../src/measure/display.ts";
import type { Effort, Row, Suite } from "../../src/measure/suite.ts";
import { ROOT } from "../../src/tools/root.ts";
import { readChoice, readRounds, readValues, runCommand } from "../harness/command-line.ts";
import { rowTable } from "./table.ts";

export interface SuiteCommand {
  readonly suite: Suite;
  /** The subject that ratios refer to; null for none. */
  readonly reference: string | null;
  /** Returns the text to print after all rows, or "". */
  readonly conclusion: (rows: readonly Row[]) => string;
  /** The subjects that other names in `--peers` stand for. */
  readonly aliases?: Readonly<Record<string, string>>;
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
  --quick   the same as --smoke
  --help    show this help`;
}

function listed(names: readonly string[]): string {
  return names.map((name) => `              ${name}`).join("\n");
}

function peersOf(suite: Suite): readonly string[] {
  const subjects = suite.plan("full", "all").flatMap((row) => row.subjects);
  return [...new Set(subjects.map(({ name }) => name))];
}

function readOptions(
  { suite, aliases = {} }: SuiteCommand,
  usage: string,
  signal: AbortSignal,
): Options {
  const values = readValues(
    {
      rounds: { type: "string", default: "5" },
      only: { type: "string" },
      peers: { type: "string" },
      json: { type: "string" },
      brief: { type: "boolean", default: false },
      quick: { type: "boolean", default: false },
      smoke: { type: "boolean", default: false },
    },
    usage,
  );
  const rounds = readRounds(values.rounds);
  const isQuick = values.smoke || values.quick;
  const effort: Effort = isQuick ? "quick" : values.brief ? "brief" : "full";
  const rows = suite.plan(effort, "all").map(({ name }) => name);
  const only = readChoice("--only", values.only, rows);
  return {
    request: {
      effort,
      styles: "all",
      rounds: isQuick ? 1 : rounds,
      only: values.only === undefined ? null : only.map((row) => `${suite.name}/${row}`),
      peers: readChoice(
        "--peers",
        values.peers?.replace(/[^,]+/g, (name) => aliases[name] ?? name),
        peersOf(suite),
      ),
      signal,
    },
    jsonFile: values.json ?? join(ROOT, "bench", "results", `${suite.name}-${effort}.json`),
  };
}

async function benchmark(command: SuiteCommand, usage: string): Promise<void> {
  const { suite, reference, conclusion } = command;
  const terminal = terminalOf(process);
  const { request, jsonFile } = readOptions(command, usage, terminal.interrupted);
  const { effort } = request;
  const display = new Display(terminal, {
    effort,
    json: false,
    render: (row) => rowTable(row, reference),
  });
  const results = await runComparison(request, [suite], display);
  const rows = results.suites.flatMap((found) => found.rows);
  if (effort !== "quick") display.block(conclusion(rows));
  process.exitCode = display.conclude(results);
  await mkdir(dirname(jsonFile), { recursive: true });
  await writeFile(jsonFile, `${JSON.stringify(results, null, 2)}\n`);
  console.log(`Results: ${jsonFile}`);
}

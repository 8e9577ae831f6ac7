/**
 * The command of a single suite, `npm run bench:...`: measures the suite, prints each row and our targets, and
 * writes the results. Exits with 1 if an answer was wrong or a process failed.
 */

import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { readArguments, type Values, wholeNumber } from "../../src/cli/command-line.ts";
import { readChoice } from "../../src/cli/run-options.ts";
import { terminalOf } from "../../src/cli/terminal.ts";
import { type ComparisonRequest, runComparison } from "../../src/measure/comparison.ts";
import { Display } from "../../src/measure/display.ts";
import type { Effort, Row, Suite } from "../../src/measure/suite.ts";
import { ROOT } from "../../src/tools/root.ts";
import { type Aim, aimsTable } from "./aims.ts";

export interface SuiteCommand {
  readonly suite: Suite;
  readonly aims?: readonly Aim[];
  /** The subjects that other names in `--peers` stand for. */
  readonly aliases?: Readonly<Record<string, string>>;
}

const OPTIONS = {
  rounds: "string",
  only: "string",
  peers: "string",
  json: "string",
  brief: "boolean",
  quick: "boolean",
  smoke: "boolean",
} as const;

/** Runs the benchmark with the command line of this process. Returns the rows that may be compared. */
export async function runSuiteCommand(command: SuiteCommand): Promise<readonly Row[]> {
  const { suite, aims = [] } = command;
  const { request, json } = await readArguments(
    { name: `bench:${suite.name}`, help: helpOf(suite), options: OPTIONS },
    (values) => ({ request: requestOf(command, values), json: values.json }),
  );
  const { effort } = request;
  const terminal = terminalOf(process);
  const display = new Display(terminal, { effort, json: false });
  const results = await runComparison(
    { ...request, signal: terminal.interrupted },
    [suite],
    display,
  );
  const rows = effort === "quick" ? [] : results.suites.flatMap((found) => found.rows);
  display.block(aimsTable(aims, rows));
  process.exitCode = display.conclude(results);
  const file = json ?? join(ROOT, "bench", "results", `${suite.name}-${effort}.json`);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, `${JSON.stringify(results, null, 2)}\n`);
  console.log(`Results: ${file}`);
  return rows;
}

function helpOf(suite: Suite): string {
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
  --help    show this help
`;
}

function listed(names: readonly string[]): string {
  return names.map((name) => `              ${name}`).join("\n");
}

function peersOf(suite: Suite): readonly string[] {
  const subjects = suite.plan("full", "all").flatMap((row) => row.subjects);
  return [...new Set(subjects.map(({ name }) => name))];
}

function requestOf(
  { suite, aliases = {} }: SuiteCommand,
  values: Values<typeof OPTIONS>,
): Omit<ComparisonRequest, "signal"> {
  const rounds = wholeNumber("--rounds", values.rounds ?? "5");
  const isQuick = values.smoke || values.quick;
  const effort: Effort = isQuick ? "quick" : values.brief ? "brief" : "full";
  const rows = suite.plan(effort, "all").map(({ name }) => name);
  const only = readChoice("--only", values.only, rows);
  const peers = values.peers?.replace(/[^,]+/g, (name) => aliases[name] ?? name);
  return {
    effort,
    styles: "all",
    rounds: isQuick ? 1 : rounds,
    only: values.only === undefined ? [suite.name] : only.map((row) => `${suite.name}/${row}`),
    peers: readChoice("--peers", peers, peersOf(suite)),
  };
}

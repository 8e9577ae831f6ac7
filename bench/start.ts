/**
 * `npm start`: compares the programs on this machine, prints the results, and writes the report with its charts and
 * the paper. Exit status: 0, done; 1, a program failed; 2, invalid arguments; 130, interrupted, with the results so
 * far written.
 */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { gatherMaterial } from "../site/material.ts";
import { Facts } from "../site/paper/facts.ts";
import { writeReport } from "../site/report.ts";
import { isUsageError, openFolder, RUN_OPTIONS, readRun } from "../src/cli/run-options.ts";
import { terminalOf } from "../src/cli/terminal.ts";
import { runComparison } from "../src/measure/comparison.ts";
import { Display, type Output } from "../src/measure/display.ts";
import type { ResultSet } from "../src/measure/results.ts";
import { headlinesOf } from "./headlines.ts";
import { columns } from "./report/columns.ts";
import { TWO_BY_TWO, twoByTwo } from "./report/two-by-two.ts";
import { BUDGET_MS, LIMIT_MS, SUITES } from "./suites.ts";

const HELP = `usage: npm start -- [--quick | --full] [--all] [--only NAME,...] [--rounds N] [--out FOLDER] [--json]

Compares Raft with goroutines and Raft with threads, then goroutine-kit with other libraries, Go and Python.
Prints each answer when it is decided, and writes a report: JSON, charts and the paper (paper.html, paper.md).
Takes at most five minutes. After Ctrl-C, the report has the results so far.

  --quick   run every program once on a small input to check its answer; takes half a minute, compares nothing
  --full    measure everything at full size; takes an hour or more
  --all     include every program and variant in each row, with no time limit
  --only    measure only these suites or rows, for example channels,raft/commit-latency
  --rounds  measure exactly this many rounds, with no time limit
  --out     the folder of the report; "report" by default
  --json    print the results as JSON to standard output, and everything else to standard error
  --help    show this help
`;

/** Runs the command and returns its exit status. Rejects only on an internal error. */
export async function start(args: readonly string[], output: Output): Promise<number> {
  try {
    return await run(args, output);
  } catch (error) {
    if (!isUsageError(error)) throw error;
    output.err(`compare: ${error.message}\n\n${HELP}`);
    return 2;
  }
}

async function run(args: readonly string[], output: Output): Promise<number> {
  const options = { ...RUN_OPTIONS, all: { type: "boolean", default: false } } as const;
  const { values } = parseArgs({ args: [...args], options });
  if (values.help) {
    output.out(HELP);
    return 0;
  }
  const request = readRun(values, SUITES);
  const folder = openFolder(values.out ?? "report");
  const isLimited = request.effort === "brief" && request.rounds === null && !values.all;
  const display = new Display(output, { effort: request.effort, json: values.json });
  const results = await runComparison(
    {
      ...request,
      styles: values.all ? "all" : "usual",
      signal: output.interrupted,
      budgetMs: BUDGET_MS,
      limitMs: isLimited ? LIMIT_MS : undefined,
      headlinesOf,
    },
    SUITES,
    display,
  );
  // First of all, so that the figures survive an error in the report.
  await writeFile(join(folder, "results.json"), `${JSON.stringify(results, null, 2)}\n`);
  const material = await gatherMaterial(results);
  if (hasAnswers(results, "small-raft")) {
    const { head, lines } = twoByTwo(results, material.comparisons);
    for (const text of ["== Idiom and language", TWO_BY_TWO]) display.paragraph(text);
    display.block(columns(head, lines).join("\n"));
  }
  const status = display.conclude(
    results,
    hasAnswers(results, "raft") ? [new Facts(material).setting()] : [],
  );
  await writeReport(folder, material);
  display.block(`Report: ${pathToFileURL(join(folder, "paper.html")).href}`);
  return status;
}

function hasAnswers({ suites }: ResultSet, suite: string): boolean {
  return suites.some(
    ({ name, rows }) => name === suite && rows.some(({ answers }) => answers.length > 0),
  );
}

const program = process.argv[1];
if (program !== undefined && import.meta.url === pathToFileURL(program).href) {
  process.exitCode = await start(process.argv.slice(2), terminalOf(process));
}

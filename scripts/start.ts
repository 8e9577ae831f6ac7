/**
 * `npm start`: compares the programs on this machine, prints the results, and writes the report with its charts and
 * the paper. Exit status: 0, done; 1, a program failed; 2, invalid arguments; 130, interrupted, with the results so
 * far written.
 *
 * Invariant: every module is loaded before the measuring starts, because Ctrl-C also ends the compiler that tsx uses.
 */

import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { stop as stopEsbuild } from "esbuild";
import { fromCaller } from "../bench/cli/input-files.ts";
import { selectPlan } from "../bench/cli/plan.ts";
import { SuitesDisplay } from "../bench/cli/suites-display.ts";
import { missingLanguages } from "../bench/harness/languages.ts";
import { BUDGET_MS, LIMIT_MS, REFERENCE, rowsIn, START } from "../bench/presets.ts";
import { stylesCaption, stylesTable } from "../bench/report/headlines/small-raft.ts";
import { headlinesOf } from "../bench/report/headlines.ts";
import { SUITES, suitesOf } from "../bench/suites.ts";
import { OutputFolder } from "../site/build/output-folder.ts";
import { gatherPageData } from "../site/page-data.ts";
import { reportFiles } from "../site/report.ts";
import { reportPaths } from "../site/report-folder.ts";
import type { Output } from "../src/tools/benchmark/display.ts";
import { measureSuites } from "../src/tools/benchmark/measure-suites.ts";
import { coresInWords } from "../src/tools/benchmark/report/cores.ts";
import type { ResultSet } from "../src/tools/benchmark/results.ts";
import { alignColumns } from "../src/tools/cells.ts";
import {
  runAndExitIfMain,
  runCommand,
  UsageError,
  type Values,
} from "../src/tools/cli/command-line.ts";
import { openHistory, saveRun } from "../src/tools/cli/run-history.ts";
import {
  npmCommand,
  openFolder,
  RUN_OPTIONS,
  readRunLength,
} from "../src/tools/cli/run-options.ts";

const HELP = `usage: npm start -- [--quick | --full | --reference] [--all] [--only NAME,...]
                    [--rounds N] [--out FOLDER] [--json]

Compares Raft with goroutines and Raft with threads, then Go and Python, then
goroutine-kit's channels. Prints each result when it is measured, and writes a
report: JSON, charts and the paper (paper.html, paper.md). The paper shows your
figures beside the published ones. Takes at most four minutes. Ctrl-C keeps the
results so far. For a quick comparison, a parameter sweep or the effect of an
edit, use npm run bench.

  --quick      run each program once on a small input to check its answer;
               compares nothing. With --all, checks every published suite
  --reference  one run of the published figures, with more rows and programs;
               takes about half an hour
  --full       measure everything at full size; takes hours
  --all        include every program and variant in each row, with no time limit
  --only       measure only these suites or rows, for example
               channels,raft/commit-latency
  --rounds     measure exactly this many rounds, with no time limit
  --out        the report folder; "report" by default. Your own files in it are
               never overwritten, and every run is kept in its "runs" subfolder
  --json       print the results as JSON to standard output, and everything else
               to standard error
  --help       show this help

To include free-threaded Python, put a build such as python3.14t on the PATH, or
set FREE_THREADED_PYTHON.
`;

const OPTIONS = { ...RUN_OPTIONS, all: "boolean", reference: "boolean" } as const;

/** Runs the command and returns its exit status. Rejects only on an internal error. */
export function start(args: readonly string[], output: Output): Promise<number> {
  const command = { name: "start", help: HELP, options: OPTIONS };
  return runCommand(command, args, output, (values) =>
    run(values, npmCommand("start", args), output),
  );
}

async function run(
  values: Values<typeof OPTIONS>,
  command: string,
  output: Output,
): Promise<number> {
  const { only, all, reference, json, out } = values;
  const { runLength, rounds } = readRunLength(values);
  if (reference && runLength !== "brief")
    throw new UsageError(`--reference and --${runLength} cannot be combined`);
  const isDefault =
    (runLength === "brief" || (runLength === "quick" && !all)) && !reference && only === undefined;
  const variants = all ? "all" : isDefault ? "main" : "usual";
  const plan = selectPlan(suitesOf(isDefault ? START : REFERENCE), {
    runLength,
    only: isDefault ? rowsIn(START).join() : only,
    variants,
  });
  const time = runLength === "brief" &&
    !reference &&
    !all && { budgetMs: BUDGET_MS, limitMs: rounds === null ? LIMIT_MS : undefined };
  const folder = new OutputFolder(openFolder(out === undefined ? "report" : fromCaller(out)));
  folder.check(reportPaths(SUITES));
  const display = new SuitesDisplay(output, { runLength, json });
  const remarks = [
    ...(runLength === "full" && only === undefined
      ? ["A --full run takes hours. Ctrl-C keeps the results so far."]
      : []),
    ...(await missingLanguages()).values(),
  ];
  const history = openHistory(folder.path);
  display.lines(remarks);
  const signal = output.interrupted;
  const request = { runLength, rounds, isThorough: all, ...time, command, signal, headlinesOf };
  const results = await measureSuites(request, plan, display);
  // Saved first, so that an error in the report or a closed pipe does not lose them.
  saveRun(history, results);
  const suites = results.suites.map(({ rows }, i) => ({
    rows,
    presentation: plan[i]?.suite ?? {},
  }));
  if (runLength !== "quick") display.paragraph(coresInWords(results.machine, suites));
  return writePaper(results, folder, display, output);
}

async function writePaper(
  results: ResultSet,
  report: OutputFolder,
  display: SuitesDisplay,
  output: Output,
): Promise<number> {
  // Ctrl-C also ends esbuild's process, which a suite may have started. Once it is stopped, a build starts a new one.
  await stopEsbuild();
  const table = stylesTable(results);
  if (table.length > 0) {
    display.paragraph("== Language and style");
    display.block(alignColumns(table).join("\n"));
    display.paragraph(stylesCaption(results));
  }
  const status = display.conclude(results);
  const warn = (message: string): void => output.err(`Warning: ${message}\n`);
  report.write(
    await reportFiles(report.path, await gatherPageData(results, warn)),
    reportPaths(SUITES),
    warn,
  );
  display.block(`Report: ${pathToFileURL(join(report.path, "paper.html")).href}`);
  return status;
}

await runAndExitIfMain(import.meta, start);

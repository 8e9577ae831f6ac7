/**
 * A workbench run from its options to its output, shared by `goroutine-kit compare` and `npm run bench`.
 *
 * Invariants:
 * - Every option and output path is checked before anything is measured.
 * - The results are saved before they are printed, so a closed pipe does not lose them.
 * - A run without figures leaves existing exports alone.
 */

import { isAbsolute, relative } from "node:path";
import { type ComparisonRequest, runComparison } from "../../measure/comparison.ts";
import { Display, type Output } from "../../measure/display.ts";
import { twinsInWords } from "../../measure/raft/twins.ts";
import type { ResultSet } from "../../measure/results.ts";
import { sum } from "../../measure/statistics.ts";
import type { Setting, Suite } from "../../measure/suite.ts";
import { renderRight, renderWarnings } from "../../measure/text/summary.ts";
import { capitalized } from "../../measure/text/words.ts";
import { conditionsOf, Findings } from "../../measure/workbench/findings.ts";
import type { Lineup } from "../../measure/workbench/lineup.ts";
import { planOf } from "../../measure/workbench/plan.ts";
import { estimateText, ProgressBar } from "../../measure/workbench/progress.ts";
import { renderTable } from "../../measure/workbench/table.ts";
import { type Command, type Kinds, runCommand, UsageError, type Values } from "../command-line.ts";
import { openHistory, saveRun } from "../run-history.ts";
import { RUN_OPTIONS, readRun } from "../run-options.ts";
import { EXPORT_OPTIONS, openExports, STDOUT, writeExport } from "./export-files.ts";
import { SETTING_HELP, SETTING_OPTIONS } from "./settings.ts";

export const SESSION_OPTIONS: typeof RUN_OPTIONS & typeof SETTING_OPTIONS & typeof EXPORT_OPTIONS =
  { ...RUN_OPTIONS, ...SETTING_OPTIONS, ...EXPORT_OPTIONS };

export const SESSION_HELP: string = `${SETTING_HELP}

Output (a FILE of - is standard output):
  --csv FILE       write one row per setting, metric and program
  --markdown FILE  write the table as Markdown
  --latex FILE     write the table as a LaTeX tabular
  --json           print the results as JSON, and all text to standard error
  --out FOLDER     save the run there, as results.json and runs/<time>.json

Effort:
  --rounds N       measure exactly N rounds; more give narrower intervals
  --full           measure more and longer rounds; takes minutes per setting
  --quick          run each cluster once to check correctness; compares nothing
  --only NAME,...  raft/commit-throughput, raft/commit-latency or raft/failover
  --help           print this text`;

export interface Session {
  readonly lineup: Lineup;
  readonly settings: readonly Setting[];
  /** The time that a run of one setting fills with rounds, and at which it is stopped. Other runs have fixed rounds. */
  readonly time?: { readonly budgetMs: number; readonly limitMs?: number } | undefined;
  /** Printed before the measurement starts. */
  readonly remarks?: readonly string[];
  /** Completes the results before they are saved. */
  readonly amend?: (results: ResultSet) => ResultSet;
  /** Writes a page with charts next to the run's file, and returns its path. */
  readonly draw?: (findings: Findings, runFile: string) => Promise<string>;
}

/** Like `runCommand`, but follows a bad value with only the usage line. The whole help would scroll the message away. */
export function runWithBriefErrors<const K extends Kinds>(
  command: Command<K>,
  args: readonly string[],
  output: Output,
  body: (values: Values<K>) => Promise<number>,
): Promise<number> {
  return runCommand(command, args, output, (values) =>
    body(values).catch((error: unknown) => {
      if (!(error instanceof UsageError)) throw error;
      output.err(
        `${command.name}: ${error.message}\n\n${command.help.split("\n")[0]}\nAdd --help to list the options.\n`,
      );
      return 2;
    }),
  );
}

/** Measures, prints and saves. Returns the exit status. */
export async function runSession(
  session: Session,
  values: Values<typeof SESSION_OPTIONS>,
  output: Output,
): Promise<number> {
  const { lineup, settings, remarks = [], amend = (results) => results } = session;
  const { request, suite, stepsMs } = schedule(session, values, output.interrupted);
  const exports = openExports(values);
  const folder = values.out === undefined ? undefined : openHistory(values.out);
  const isPiped = exports.some(({ path }) => path === STDOUT);
  const text = isPiped ? { ...output, out: output.err, isTerminal: false } : output;
  const display = new Display(text, { effort: request.effort, json: values.json });
  const count = settings.length > 1 ? ` for ${settings.length} settings` : "";
  display.lines([
    capitalized(lineup.title),
    ...conditionsOf(lineup, settings),
    ...remarks,
    `Estimated time: ${estimateText(sum(stepsMs), request.budgetMs)}${count}. Ctrl-C keeps the results so far.`,
  ]);
  const results = amend(await measureWithProgress(request, suite, stepsMs, display));
  const runFile = folder && saveRun(folder, results);
  const findings = new Findings(lineup, results);
  const due = findings.hasFigures ? exports : [];
  const written = due.filter((file) => writeExport(file, findings, output));
  const isQuick = request.effort === "quick";
  display.block(isQuick ? renderRight(results) : renderTable(findings, output.width));
  const hasTable = findings.hasFigures && !isQuick;
  display.lines([
    ...(hasTable ? [findings.legend] : []),
    ...findings.notes,
    ...(due.length < exports.length
      ? ["No export was written, because nothing was measured."]
      : []),
    ...renderWarnings(results),
  ]);
  const status = display.finish(results);
  const page =
    hasTable && runFile !== undefined ? await session.draw?.(findings, runFile) : undefined;
  const paths = [
    ...(runFile === undefined ? [] : [`Results: ${shortPath(runFile)}`]),
    ...written.flatMap(({ path }) => (path === STDOUT ? [] : `Export:  ${path}`)),
    ...(page === undefined ? [] : [`Charts:  ${shortPath(page)}`]),
  ];
  display.block(paths.join("\n"));
  return status === 0 && written.length < due.length ? 1 : status;
}

/** `stepsMs` has the expected durations of the build and of each row. */
function schedule(
  { lineup, settings, time }: Session,
  values: Values<typeof SESSION_OPTIONS>,
  signal: AbortSignal,
): { request: ComparisonRequest; suite: Suite; stepsMs: readonly number[] } {
  const asked = readRun(values, [planOf(lineup, settings.slice(0, 1)).suite]);
  const plan = planOf(lineup, settings, asked.only);
  const isTimed = settings.length === 1 && asked.effort === "brief" && asked.rounds === null;
  const request: ComparisonRequest = {
    ...asked,
    ...(isTimed && time),
    only: null,
    styles: "usual",
    signal,
    headlinesOf: ({ suites }) => twinsInWords(suites.flatMap(({ rows }) => rows)),
  };
  const [firstMs = 0, ...laterMs] = plan.estimate(request);
  // The first row gets what the others leave of the budget.
  const leftMs = (request.budgetMs ?? Number.POSITIVE_INFINITY) - lineup.buildMs - sum(laterMs);
  return {
    request,
    suite: plan.suite,
    stepsMs: [lineup.buildMs, Math.min(firstMs, Math.max(0, leftMs)), ...laterMs],
  };
}

const REDRAW_MS = 500;

async function measureWithProgress(
  request: ComparisonRequest,
  suite: Suite,
  stepsMs: readonly number[],
  display: Display,
): Promise<ResultSet> {
  const bar = new ProgressBar(stepsMs, performance.now());
  let activity = "building";
  const draw = (): void => display.status(`${bar.render(performance.now())}  ${activity}`);
  const timer = setInterval(draw, REDRAW_MS);
  try {
    return await runComparison(request, [suite], {
      suite: draw,
      round({ row, title }) {
        bar.enter(row, performance.now());
        activity = title;
      },
    });
  } finally {
    clearInterval(timer);
    display.status("");
  }
}

/** Returns the path relative to the directory in which the user typed the command, if it is below that. */
function shortPath(path: string): string {
  const short = relative(process.env["INIT_CWD"] ?? "", path);
  return short.startsWith("..") || isAbsolute(short) ? path : short;
}

/**
 * A benchmark from its options to its output, shared by `goroutine-kit compare` and `npm run bench`.
 *
 * Invariants:
 * - Every option and output path is checked before anything is measured.
 * - The results are saved before they are summarised, so a closed pipe does not lose them.
 * - A run without figures leaves existing exports alone.
 */

import { dirname, isAbsolute, relative, resolve } from "node:path";
import {
  type ComparisonRequest,
  costOf,
  roundsFor,
  runComparison,
} from "../../measure/comparison.ts";
import { Display, type Output } from "../../measure/display.ts";
import { settingsOf } from "../../measure/parameters.ts";
import { LANES } from "../../measure/processes/cores.ts";
import { twinsInWords } from "../../measure/raft/twins.ts";
import { conditionsOf, Findings, soundSuites } from "../../measure/report/findings.ts";
import { derivedSettings, originOf } from "../../measure/report/origin.ts";
import type { Benchmark } from "../../measure/report/presentation.ts";
import { estimateText, ProgressBar } from "../../measure/report/progress.ts";
import { renderRight, renderWarnings } from "../../measure/report/summary.ts";
import { renderTable } from "../../measure/report/table.ts";
import { tablesOf } from "../../measure/report/tables.ts";
import { capitalized } from "../../measure/report/words.ts";
import type { ResultSet } from "../../measure/results.ts";
import { needsAllCores } from "../../measure/rounds.ts";
import { sum } from "../../measure/statistics.ts";
import type { RowPlan } from "../../measure/suite.ts";
import { type Command, type Kinds, runCommand, UsageError, type Values } from "../command-line.ts";
import { quotingHint } from "../quoting-hint.ts";
import { openHistory, saveRun } from "../run-history.ts";
import { RUN_OPTIONS, readEffort } from "../run-options.ts";
import {
  EXPORT_OPTIONS,
  type ExportFile,
  openExports,
  STDOUT,
  writeExport,
} from "./export-files.ts";

export const SESSION_OPTIONS: typeof RUN_OPTIONS & typeof EXPORT_OPTIONS = {
  ...RUN_OPTIONS,
  ...EXPORT_OPTIONS,
};

type Options = Partial<Values<typeof SESSION_OPTIONS>>;

export const SESSION_HELP = `  --rounds N       measure exactly N rounds; more give narrower intervals
  --full           measure more and longer rounds; takes minutes or hours
  --quick          run each program once to check its answer; compares nothing
  --csv FILE, --markdown FILE, --latex FILE
                   export the results; a FILE of - is standard output
  --json           print the results as JSON, and all text to standard error
  --out FOLDER     save the run there, as results.json and runs/<time>.json`;

export interface Session {
  readonly benchmark: Benchmark;
  readonly rows: readonly RowPlan[];
  /** The time that a run of one setting fills with rounds, and at which it is stopped. Other runs have fixed rounds. */
  readonly time?: { readonly budgetMs: number; readonly limitMs?: number } | undefined;
  /** The command line, for the results. */
  readonly command?: string;
  /** Printed before the measurement starts. */
  readonly remarks?: readonly string[];
  /** The commit or file that the rows are compared with. */
  readonly baseline?: string;
  /** Completes the results before they are saved or shown. */
  readonly amend?: (results: ResultSet) => ResultSet;
  /** Set to print the suite's targets at any effort, not only in a full run. */
  readonly hasTargets?: boolean;
  /** Saves the results in place of `--out`, and returns the path. */
  readonly save?: (results: ResultSet) => string;
  /** Writes a page with charts next to the run's file, and returns its path. */
  readonly draw?: (report: readonly Findings[], runFile: string) => Promise<string>;
}

/** Like `runCommand`, but follows a bad value with only the usage line. The whole help would scroll the message away. */
export function runWithBriefErrors<const K extends Kinds>(
  command: Command<K>,
  args: readonly string[],
  output: Output,
  body: (values: Values<K>, positionals: readonly string[]) => Promise<number>,
): Promise<number> {
  const repeated = (option: string): void =>
    output.err(
      `${command.name}: --${option} is given more than once, and only the last counts; a list has commas, as in --nodes 3,5\n`,
    );
  return runCommand(
    { ...command, repeated },
    args.map((arg) => (arg === "-h" ? "--help" : arg)),
    output,
    (values, positionals) =>
      body(values, positionals).catch((error: unknown) => {
        if (!(error instanceof UsageError)) throw error;
        output.err(
          `${command.name}: ${error.message}\n${quotingHint(command.options, args, error.message, process.env)}\n${command.help.split("\n")[0]}\nAdd --help to list the options.\n`,
        );
        return 2;
      }),
  );
}

/** Measures, prints and saves. Returns the exit status. */
export async function runSession(
  session: Session,
  values: Options,
  output: Output,
): Promise<number> {
  const { benchmark, rows, remarks = [], amend = (results) => results } = session;
  const settings = new Set(settingsOf(rows).map((setting) => JSON.stringify(setting))).size;
  const asked = readEffort(values);
  const request: ComparisonRequest = {
    ...asked,
    ...(settings === 1 && asked.effort === "brief" && asked.rounds === null && session.time),
    only: rows.map(({ name }) => `${benchmark.name}/${name}`),
    peers: null,
    variants: "usual",
    baseline: session.baseline,
    command: session.command,
    signal: output.interrupted,
    headlinesOf: ({ suites }) =>
      twinsInWords(soundSuites(suites, [benchmark]).flatMap((suite) => suite.rows)),
  };
  const outlets = openOutlets(values, output);
  const folder = values.out === undefined ? undefined : openHistory(values.out);
  const [stepsMs, conditions] = [
    stepsOf(session, request),
    conditionsOf(benchmark, settingsOf(rows)),
  ];
  outlets.display.lines([
    capitalized(benchmark.title),
    ...conditions,
    ...remarks,
    `Estimated time: ${estimateText(sum(stepsMs), request.budgetMs)}${settings > 1 ? ` for ${settings} settings` : ""}. Ctrl-C keeps the results so far.`,
  ]);
  const suite = { ...benchmark, setting: conditions.join(" "), plan: () => rows };
  const isStreamed = !(benchmark.sideBySide || benchmark.hasOwnReport || session.amend);
  const measured = amend(
    await measureWithProgress(request, suite, stepsMs, outlets.display, isStreamed),
  );
  const results = { ...measured, suites: soundSuites(measured.suites, [benchmark]) };
  const runFile = session.save?.(results) ?? (folder && saveRun(folder, results));
  const report = results.suites.map((each) => new Findings(results, each, benchmark));
  return present(report, { ...session, ...outlets, runFile, isStreamed });
}

/** Prints and exports a saved run. With `--out`, also saves and draws it there. Returns the exit status. */
export function replay(
  report: readonly Findings[],
  values: Options,
  output: Output,
  draw: NonNullable<Session["draw"]>,
): Promise<number> {
  const outlets = openOutlets(values, output);
  const runFile = values.out && saveRun(openHistory(values.out), (report[0] as Findings).results);
  return present(report, { ...outlets, runFile, draw, isReplay: true });
}

interface Outlets extends Pick<Session, "draw" | "hasTargets"> {
  readonly output: Output;
  readonly display: Display;
  readonly exports: readonly ExportFile[];
  readonly runFile?: string | undefined;
  readonly isReplay?: true;
  /** Set if each row was printed as soon as it was measured. */
  readonly isStreamed?: boolean;
}

function openOutlets(values: Options, output: Output): Outlets {
  const exports = openExports(values);
  const isPiped = exports.some(({ path }) => path === STDOUT);
  const text = isPiped ? { ...output, out: output.err, isTerminal: false } : output;
  return {
    output,
    exports,
    display: new Display(text, { effort: readEffort(values).effort, json: values.json ?? false }),
  };
}

/** Exports, prints and draws the suites of a run. Returns the exit status. */
async function present(report: readonly Findings[], outlets: Outlets): Promise<number> {
  const { output, display, exports, runFile, draw } = outlets;
  const { results, benchmark } = report[0] as Findings;
  const due = report.some(({ hasFigures }) => hasFigures) ? exports : [];
  const written = due.filter((file) => writeExport(file, report, output));
  const isQuick = results.effort === "quick";
  if (isQuick) display.block(renderRight(results));
  else for (const findings of report) print(findings, outlets);
  display.lines([
    ...(due.length < exports.length
      ? ["No export was written, because nothing was measured."]
      : []),
    ...renderWarnings(results),
  ]);
  const status = display.finish(results);
  const subjects = report.flatMap(({ rows }) => rows.flatMap((row) => row.subjects));
  const advice = subjects.map((subject) => {
    const { title, outcome, profile } = subject;
    return outcome.kind === "failed"
      ? benchmark.adviceOn?.(subject)
      : profile?.failure && `No profile of ${title}: ${profile.failure}`;
  });
  for (const line of new Set(advice.filter(Boolean))) output.err(`${line}\n`);
  const profile = subjects.find((subject) => subject.profile?.functions.length)?.profile;
  const page =
    runFile &&
    !isQuick &&
    report.some(({ hasFigures }) => hasFigures) &&
    (await draw?.(report, runFile));
  const paths = [
    runFile && `Results: ${shortPath(runFile)}`,
    ...written.map(({ path }) => path !== STDOUT && `Export:  ${shortPath(path)}`),
    profile && `Profiles: ${shortPath(dirname(profile.file))}`,
    page && `Charts:  ${shortPath(page)}`,
  ];
  display.block(paths.filter(Boolean).join("\n"));
  // The failures of a saved run are not those of its export.
  if (outlets.isReplay) return written.length < exports.length ? 1 : 0;
  return status === 0 && written.length < due.length ? 1 : status;
}

function print(
  findings: Findings,
  { display, output, isStreamed, hasTargets, isReplay }: Outlets,
): void {
  const { sideBySide, hasUsualReport, rows, benchmark, results } = findings;
  if (isReplay)
    display.lines(
      [capitalized(findings.suite.title), findings.conditions, ...originOf(findings)].filter(
        Boolean,
      ),
    );
  // A block has room for the long names of libraries, and states its own notes.
  const hasBlocks = hasUsualReport && sideBySide === undefined;
  if (hasBlocks && !isStreamed) for (const row of rows) display.row(row);
  for (const table of tablesOf(findings, hasUsualReport && !hasBlocks))
    display.block(renderTable(table, output.width));
  if (hasTargets || results.effort === "full") display.block(benchmark.targets?.(rows) ?? "");
  display.lines(
    [
      findings.hasFigures ? findings.legend : "",
      ...derivedSettings(findings),
      ...(hasBlocks ? [] : findings.notes),
    ].filter(Boolean),
  );
}

/** Rough durations of a build, and of one program's part in a round. */
const BUILD_MS = 2_000;
const PROGRAM_MS = { quick: 100, brief: 700, full: 2_500 };

/** Returns the expected durations of the build and of each row. */
function stepsOf({ benchmark, rows }: Session, request: ComparisonRequest): readonly number[] {
  const { effort, budgetMs = Number.POSITIVE_INFINITY } = request;
  const [firstMs = 0, ...laterMs] = rows.map((row) => {
    if (rows.some(({ name }) => name === row.sameAs?.name)) return 0;
    const roundMs =
      benchmark.roundMs?.(row, rows, effort) ?? row.subjects.length * PROGRAM_MS[effort];
    const { most } = roundsFor(request, benchmark, row, costOf(row, rows, benchmark));
    return roundMs * Math.ceil(most / (needsAllCores(row) ? 1 : LANES));
  });
  // The first row gets what the others leave of the budget.
  return [BUILD_MS, Math.min(firstMs, Math.max(0, budgetMs - BUILD_MS - sum(laterMs))), ...laterMs];
}

const REDRAW_MS = 500;

async function measureWithProgress(
  request: ComparisonRequest,
  suite: Benchmark,
  stepsMs: readonly number[],
  display: Display,
  isStreamed: boolean,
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
      ...(isStreamed && { row: (row) => display.row(row) }),
    });
  } finally {
    clearInterval(timer);
    display.status("");
  }
}

/** Returns the path relative to the directory in which the user typed the command if it is below that, else in full. */
function shortPath(path: string): string {
  const short = relative(process.env["INIT_CWD"] ?? "", path);
  return short.startsWith("..") || isAbsolute(short) ? resolve(path) : short;
}

/**
 * Benchmark results for the terminal: a block for each row, with a line for each subject that has its figure, a bar
 * on a log scale, and the answer in words.
 *
 * Invariants: no line is wider than the terminal or than MAX_CELLS; every figure has its unit.
 */

import { wrapLine } from "../../examples/wrap.ts";
import type {
  Answer,
  ResultSet,
  AnsweredRow as Row,
  SummedSubject as Subject,
} from "../rounds/result-set.ts";
import { amount, digits } from "./amount.ts";

/** Longer lines are hard to read, even on a wide terminal. */
export const MAX_CELLS = 100;

/** More libraries than this share one line, which shows the best of them. */
const FEW_LIBRARIES = 3;

export interface BlockOptions {
  /** The width of the terminal. */
  readonly width: number;
  /** True to give each library its own line. */
  readonly eachLibrary: boolean;
}

/** A block for each row, and a single one for each series of rows. */
export function renderBlocks({ suites }: ResultSet, options: BlockOptions): string {
  const rows = suites.flatMap((suite) => suite.rows);
  const series = new Map<string, readonly Row[]>();
  for (const row of rows) {
    if (row.scale === undefined) continue;
    series.set(row.scale.series, [...(series.get(row.scale.series) ?? []), row]);
  }
  const blocks = rows.flatMap((row) => {
    const together = series.get(row.scale?.series ?? "") ?? [];
    if (together.length < 2) return [renderRow(row, options)];
    return together[0] === row ? [renderSeries(together)] : [];
  });
  return blocks.filter((block) => block !== "").join("\n\n");
}

interface Line {
  readonly label: string;
  readonly figure: string;
  readonly value: number | null;
  readonly words: string;
}

function renderRow(row: Row, { width, eachLibrary }: BlockOptions): string {
  const lines = linesOf(row, eachLibrary);
  if (lines.length === 0) return "";
  const cells = Math.min(width, MAX_CELLS);
  const labels = Math.max(...lines.map(({ label }) => label.length));
  const figures = Math.max(...lines.map(({ figure }) => figure.length));
  const bars = cells < MAX_CELLS ? 6 : 12;
  const values = lines.flatMap(({ value }) => value ?? []);
  const text = lines.flatMap(({ label, figure, value, words }) => {
    const bar = value === null ? "" : barOf(value, values, bars);
    const start = `  ${label.padEnd(labels)}  ${figure.padStart(figures)}  ${bar.padEnd(bars)}  `;
    const [first, ...more] = wrapLine(words, cells - start.length, "");
    return [`${start}${first}`.trimEnd(), ...more.map((rest) => " ".repeat(start.length) + rest)];
  });
  return [headingOf(row), ...text].join("\n");
}

/** For example "Prime sieve, 200 primes found (lower is better)". */
function headingOf({ title, better, subjects }: Row): string {
  const size = sizeOf(subjects);
  return `${capitalized(title)}${size === "" ? "" : `, ${size}`} (${better} is better)`;
}

/** The size of the work, if it is the same whole number for all subjects. */
function sizeOf(subjects: readonly Subject[]): string {
  const [figure] = subjects.flatMap(({ outcome }) =>
    outcome.kind === "measured" ? outcome.work : [],
  );
  const [size = 0] = figure?.samples ?? [];
  const isTold = Number.isInteger(size) && size > 1 && new Set(figure?.samples).size === 1;
  return figure === undefined || !isTold ? "" : `${digits(size)} ${figure.what}`;
}

function linesOf(row: Row, eachLibrary: boolean): readonly Line[] {
  const libraries = row.subjects.filter(({ side, summary }) => side === "library" && summary);
  const isOneLine = !eachLibrary && libraries.length > FEW_LIBRARIES;
  const single = row.subjects.filter(({ side }) => !isOneLine || side !== "library");
  const lines = single.flatMap((subject) => lineOf(row, subject));
  return isOneLine ? [...lines, bestOf(row, libraries)] : lines;
}

/** Subjects that cannot do this are left out; failed ones are shown. */
function lineOf(row: Row, { name, title, outcome, summary }: Subject): readonly Line[] {
  if (outcome.kind === "failed")
    return [{ label: title, figure: "FAILED", value: null, words: "" }];
  if (summary === undefined) return [];
  const words = row.answers.find(({ one }) => one === name)?.words ?? "";
  return [{ label: title, figure: amount(summary.median, row.unit), value: summary.median, words }];
}

function bestOf(row: Row, libraries: readonly Subject[]): Line {
  const sign = row.better === "lower" ? 1 : -1;
  const medianOf = ({ summary }: Subject) => summary?.median ?? 0;
  const [best] = [...libraries].sort((a, b) => sign * (medianOf(a) - medianOf(b)));
  const value = best === undefined ? 0 : medianOf(best);
  const words = `${best?.title}, the best of ${libraries.length}`;
  return { label: "other libraries", figure: amount(value, row.unit), value, words };
}

/** The shortest bar has one cell; each further cell stands for the same factor, at least 1.25. */
function barOf(value: number, values: readonly number[], cells: number): string {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  if (!(least > 0)) return "";
  const factor = Math.max(1.25, (most / least) ** (1 / (cells - 1)));
  return "#".repeat(1 + Math.round(Math.log(value / least) / Math.log(factor)));
}

/** A table with a line for each subject and a column for each row of the series. */
function renderSeries(rows: readonly Row[]): string {
  const [first] = rows;
  if (first?.scale === undefined) return "";
  const { series, axis } = first.scale;
  const sorted = [...rows].sort((a, b) => (a.scale?.at ?? 0) - (b.scale?.at ?? 0));
  const figureOf = ({ subjects, unit }: Row, name: string) => {
    const median = subjects.find((subject) => subject.name === name)?.summary?.median;
    return median === undefined ? "" : amount(median, unit);
  };
  const lines = first.subjects
    .map(({ name, title }) => [title, ...sorted.map((row) => figureOf(row, name))])
    .filter(([, ...figures]) => figures.some((figure) => figure !== ""));
  if (lines.length === 0) return "";
  const headings = sorted.map(({ scale }) =>
    scale?.at === 1 ? `1 ${axis.replace(/s$/, "")}` : `${scale?.at} ${axis}`,
  );
  const table = [["", ...headings], ...lines];
  const widths = sorted.map((_, i) => Math.max(...table.map((line) => line[i + 1]?.length ?? 0)));
  const labels = Math.max(...table.map(([label = ""]) => label.length));
  return [
    `${capitalized(series)} (${first.better} is better)`,
    ...table.map(([label = "", ...figures]) => {
      const cells = figures.map((figure, i) => figure.padStart(widths[i] ?? 0));
      return `  ${label.padEnd(labels)}  ${cells.join("  ")}`.trimEnd();
    }),
  ].join("\n");
}

/** The number of decided questions, and the reasons for the others. */
export function renderAnswered({ suites }: ResultSet): string {
  const answers = suites.flatMap(({ rows }) => rows.flatMap((row) => row.answers));
  if (answers.length === 0) return "";
  const count = (verdict: Answer["verdict"]) =>
    answers.filter((answer) => answer.verdict === verdict).length;
  const [noisy, different] = [count("noisy"), count("different work")];
  const lacking = [
    ...(noisy === 0 ? [] : [`${noisy} too noisy to say (try --full or a quieter machine)`]),
    ...(different === 0
      ? []
      : [`${different} not compared, because the programs did different work`]),
  ];
  const answered = answers.length - noisy - different;
  const of = `${answered} of ${answers.length} questions answered`;
  return `${[of, ...lacking].join("; ")}.`;
}

/** One line for each failure. */
export function renderFailures({ suites }: ResultSet): string[] {
  return suites.flatMap(({ rows }) =>
    rows.flatMap(({ title, subjects }) =>
      subjects.flatMap(({ title: subject, outcome }) =>
        outcome.kind === "failed" ? [`FAILED ${title}, ${subject}: ${outcome.reason}`] : [],
      ),
    ),
  );
}

/** The result of a quick run: how many programs gave the right answer. */
export function renderRight({ suites }: ResultSet): string {
  const kinds = suites.flatMap(({ rows }) =>
    rows.flatMap(({ subjects }) => subjects.map(({ outcome }) => outcome.kind)),
  );
  const count = (kind: string) => kinds.filter((each) => each === kind).length;
  const [right, failed] = [count("measured"), count("failed")];
  return failed === 0
    ? `All ${right} programs gave the right answer.`
    : `${right} ${right === 1 ? "program" : "programs"} gave the right answer, ${failed} did not.`;
}

/** Programs that are not installed, with the command to install them; empty if there are none. */
export function renderMissing({ suites }: ResultSet): string {
  const outcomes = suites
    .flatMap(({ rows }) => rows.flatMap(({ subjects }) => subjects))
    .flatMap(({ outcome }) => (outcome.kind === "not installed" ? [outcome] : []));
  if (outcomes.length === 0) return "";
  const distinct = (names: readonly string[]) => [...new Set(names)];
  const names = distinct(outcomes.map(({ what }) => what)).join(", ");
  const packages = distinct(outcomes.map(({ debian }) => debian)).join(" ");
  return `Left out because not installed: ${names}. On Debian and Ubuntu: apt install ${packages}`;
}

function capitalized(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

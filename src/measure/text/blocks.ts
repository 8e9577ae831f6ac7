/**
 * Benchmark results for the terminal: a block for each row, with a line for each subject that has its figure, a bar
 * on a log scale, and the answer in words.
 *
 * Invariants: no line is wider than the terminal or than MAX_CELLS; every figure has its unit; every
 * answer of a row is shown.
 */

import { wrapLine } from "../../tools/wrap.ts";
import type { AnsweredRow as Row, SummedSubject as Subject } from "../results.ts";
import { amount, digits } from "./amount.ts";

/** Longer lines are hard to read, even on a wide terminal. */
export const MAX_CELLS = 100;

/** With fewer cells than this beside a figure, its words go below it. */
const LEAST_WORDS = 24;

interface Line {
  readonly label: string;
  readonly figure: string;
  readonly value: number | null;
  readonly words: string;
}

/** Returns the block of a row; empty if none of its subjects was reached. */
export function renderRow(row: Row, width: number): string {
  const lines = row.subjects.flatMap((subject) => lineOf(row, subject));
  if (lines.length === 0) return "";
  const cells = Math.min(width, MAX_CELLS);
  const labels = Math.max(...lines.map(({ label }) => label.length));
  const figures = Math.max(...lines.map(({ figure }) => figure.length));
  const bars = cells < MAX_CELLS ? 6 : 12;
  const values = lines.flatMap(({ value }) => value ?? []);
  const text = lines.flatMap(({ label, figure, value, words }) => {
    const bar = value === null ? "" : barOf(value, values, bars);
    const start = `  ${label.padEnd(labels)}  ${figure.padStart(figures)}  ${bar.padEnd(bars)}  `;
    if (cells - start.length < LEAST_WORDS)
      return [start, `    ${words}`].flatMap((line) =>
        line.trim() === "" ? [] : wrapLine(line.trimEnd(), cells, "    "),
      );
    const [first, ...more] = wrapLine(words, cells - start.length, "");
    return [`${start}${first}`.trimEnd(), ...more.map((rest) => " ".repeat(start.length) + rest)];
  });
  return [...wrapLine(headingOf(row), cells, ""), ...text].join("\n");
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

/** Subjects that are not installed or were not reached are left to the summary. */
function lineOf(row: Row, { name, title: label, outcome, summary }: Subject): readonly Line[] {
  if (outcome.kind === "failed") return [{ label, figure: "FAILED", value: null, words: "" }];
  if (outcome.kind === "cannot") return [{ label, figure: "", value: null, words: outcome.reason }];
  if (summary === undefined) return [];
  const words = row.answers
    .flatMap((answer) => (answer.one === name ? answer.words : []))
    .join("; ");
  return [{ label, figure: amount(summary.median, row.unit), value: summary.median, words }];
}

/** The shortest bar has one cell; each further cell stands for the same factor, at least 1.25. */
function barOf(value: number, values: readonly number[], cells: number): string {
  const [least, most] = [Math.min(...values), Math.max(...values)];
  if (!(least > 0)) return "";
  const factor = Math.max(1.25, (most / least) ** (1 / (cells - 1)));
  return "#".repeat(1 + Math.round(Math.log(value / least) / Math.log(factor)));
}

export function capitalized(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

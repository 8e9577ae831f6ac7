/**
 * Benchmark results for the terminal: a block for each row, with a line for each program that has its figure, its
 * additional figures and its comparisons.
 *
 * Invariants: no line is wider than the terminal or than MAX_CELLS; every figure has its unit; every
 * comparison of a row is shown.
 */

import { alignColumns, cellsOf, padToCells } from "../../cells.ts";
import { wrapLine } from "../../wrap.ts";
import type { ProgramResult as MeasuredProgram, RowResult as Row } from "../results.ts";
import { measuredIn } from "../row.ts";
import { floorOf } from "./comparisons.ts";
import { SET_UP } from "./set-up.ts";
import { hasUnevenMedian } from "./uneven.ts";
import {
  amount,
  capitalized,
  digits,
  estimateOf,
  figureInterval,
  figureOf,
  quantityInWords,
} from "./words.ts";

/** Longer lines are hard to read, even on a wide terminal. */
export const MAX_CELLS = 100;

const UNEVEN_REMARK = "uneven: the median latency is far below the mean, and gets no verdict";

interface Line {
  readonly label: string;
  readonly figure: string;
  readonly interval?: string | undefined;
  /** The first stands beside the figure if there is room, the others below it. */
  readonly remarks: readonly string[];
}

/** Returns the block of a row; empty if none of its programs was reached. */
export function renderRow(row: Row, width: number): string {
  const lines = row.programs.flatMap((program) => lineOf(row, program));
  if (lines.length === 0) return "";
  const cells = Math.min(width, MAX_CELLS);
  const starts = alignColumns(lines.map(({ label, figure }) => [label, figure])).map((start, i) =>
    [start, lines[i]?.interval].filter(Boolean).join(" "),
  );
  const startCells = Math.max(...starts.map(cellsOf));
  const text = lines.flatMap(({ remarks }, i) => {
    const start = padToCells(starts[i] ?? "", startCells);
    const [first = "", ...more] = remarks;
    const fits = startCells + 2 + cellsOf(first) <= cells;
    const below = (fits ? more : remarks).map((remark) => `    ${remark}`);
    return [fits ? `${start}  ${first}` : start, ...below];
  });
  return [headingOf(row), ...text, ...(row.note === undefined ? [] : [`  ${row.note}`])]
    .flatMap((line) => wrapLine(line.trimEnd(), cells, /^ */.exec(line)?.[0] ?? ""))
    .join("\n");
}

/** For example "Prime sieve, 200 primes found (CPU time per operation, lower is better)". */
function headingOf(row: Row): string {
  const size = sizeOf(row);
  const how = [quantityInWords(row), `${row.better} is better`].filter((part) => part !== "");
  return `${capitalized(row.title)}${size === "" ? "" : `, ${size}`} (${how.join(", ")})`;
}

/** The size of the work, if it is the same whole number for all programs and rounds. */
export function sizeOf(row: Row): string {
  const figures = measuredIn([row]).flatMap(({ work }) => work);
  const [figure] = figures;
  const sizes = figures.flatMap(({ what, samples }) => (what === figure?.what ? samples : []));
  const [size = 0] = sizes;
  const isFixed = Number.isInteger(size) && size > 1 && new Set(sizes).size === 1;
  return figure === undefined || !isFixed ? "" : `${digits(size)} ${figure.what}`;
}

/** Programs that are not installed or were not reached are left to the summary. */
function lineOf(row: Row, program: MeasuredProgram): readonly Line[] {
  const { name, title: label, outcome, summary } = program;
  if (outcome.kind === "failed") return [{ label, figure: "FAILED", remarks: [] }];
  if (outcome.kind === "cannot") return [{ label, figure: "", remarks: [outcome.reason] }];
  if (summary === undefined) return [];
  const comparisons = row.comparisons.flatMap((comparison) =>
    comparison.one === name ? comparison.words : [],
  );
  const floor = floorOf([program]);
  const remarks = [
    besideInWords(program),
    hasUnevenMedian(program) ? UNEVEN_REMARK : "",
    (program.hasSetUp && SET_UP.inWords?.(program)) || "",
    floor > 0 ? `floor ${amount(floor, row.unit, 2)}` : "",
    ...comparisons,
  ].filter((remark) => remark !== "");
  const interval = figureInterval(row, program)?.text;
  return [{ label, figure: figureOf(row, program), interval, remarks }];
}

/** The additional times of a program, for example "median 610 µs, p99 1.2 ms". */
export function besideInWords({ outcome, summary }: MeasuredProgram): string {
  const figures = outcome.kind === "measured" ? (outcome.beside ?? []) : [];
  return figures
    .map(
      ({ what, unit, samples }) =>
        `${what.replace(/ latency$/, "")} ${estimateOf(samples.slice(0, summary?.rounds), unit)}`,
    )
    .join(", ");
}

/**
 * Writes the published tables, and puts them between their markers in a Markdown page. Invariant: the lines of a
 * table are chosen in advance, so a result that we lose is shown just like one that we win.
 */

import { caveatOf } from "../../src/tools/benchmark/raft/metrics.ts";
import {
  comparisonBetween,
  floorOf,
  programsOf,
  rowIn,
} from "../../src/tools/benchmark/report/comparisons.ts";
import {
  caveatsOf,
  verdictText,
  winnerOf,
  withSoundComparisons,
} from "../../src/tools/benchmark/report/findings.ts";
import { markdownTable } from "../../src/tools/benchmark/report/table.ts";
import {
  amount,
  capitalized,
  figureOf,
  isSpeed,
  ratioText,
  shownRatio,
  times,
  withClock,
} from "../../src/tools/benchmark/report/words.ts";
import type { Comparison, ResultSet, RowResult } from "../../src/tools/benchmark/results.ts";
import { commandsFor, type Line } from "../report/published-rows.ts";

/** The generated parts of a page, by the names in their markers. */
export type Sections = Readonly<Record<string, (results: ResultSet) => string>>;

/** Returns the page with each section between its markers. The prose around them stays. */
export function withSections(page: string, sections: Sections, results: ResultSet): string {
  let text = page.replaceAll("\r\n", "\n");
  for (const [name, write] of Object.entries(sections)) {
    const [start, end] = [
      `<!-- ${name}: written by npm run reference -->`,
      `<!-- end of ${name} -->`,
    ];
    const [before = "", rest = ""] = text.split(start);
    if (!rest.includes(end)) throw new Error(`the page lacks ${start} or ${end}`);
    text = `${before}${start}\n\n${write(results)}\n\n${rest.slice(rest.indexOf(end))}`;
  }
  return text;
}

/** Puts the commands below a table. An id may also be a whole suite. */
export function withCommands(table: string, ids: readonly string[]): string {
  return [table, "", "```sh", ...commandsFor(ids), "```"].join("\n");
}

/** The headings of a table. A program without one has no column, because its figures stand elsewhere. */
export interface Columns {
  /** Default: "Benchmark". */
  readonly label?: string;
  readonly one?: string;
  readonly other?: string;
  /** Default: true. */
  readonly hasRatio?: boolean;
}

/**
 * Returns a table of the figures, with the winner in bold. A ratio above 1x is good for a speed and bad for a size, so
 * sizes get a table of their own if there are ratios.
 */
export function pairTable({ suites }: ResultSet, lines: readonly Line[], columns: Columns): string {
  const { label = "Benchmark", one, other, hasRatio = true } = columns;
  const isSize = ([, id]: Line): boolean => hasRatio && !isSpeed(rowIn(suites, id)?.unit ?? "ns");
  const tableOf = (own: readonly Line[], quantity: string): string => {
    const ratio = one === undefined ? `Our ${quantity}` : `${capitalized(quantity)} ratio`;
    const head = [label, one, other, ...(hasRatio ? [ratio, "Verdict"] : [])];
    const shown = <T>(cells: readonly T[]): T[] => cells.filter((_, i) => head[i] !== undefined);
    const rows = own.map((line) => shown(cellsOf(rowIn(suites, line[1]), line)));
    return markdownTable({ head: shown(head) as string[], rows, holds: "figures" });
  };
  const speeds = lines.filter((line) => !isSize(line));
  return [tableOf(speeds, "speed"), tableOf(lines.filter(isSize), "size")]
    .filter(Boolean)
    .join("\n\n");
}

/** Returns the label, both figures, the ratio and the verdict. A further column would not fit a phone. */
function cellsOf(saved: RowResult | undefined, [label, , one, other]: Line): readonly string[] {
  if (saved === undefined) return [label, "not measured", "not measured"];
  const row = withSoundComparisons({ caveatOf }, saved);
  const comparison = comparisonBetween(row, one, other);
  const cellOf = (name: string): string => {
    const text = figureCell(row, name);
    return comparison && name === winnerOf(comparison) ? `**${text}**` : text;
  };
  const programs = programsOf(row, { one, other });
  const [caveat] = programs.flatMap((program) => (program ? caveatsOf({ caveatOf }, program) : []));
  const floor = floorOf(programs);
  return [
    withClock(capitalized(label), row) + (floor > 0 ? `; floor ${amount(floor, row.unit)}` : ""),
    cellOf(one),
    cellOf(other),
    ratioCell(row, comparison),
    caveat?.status ?? (comparison ? verdictText(row, comparison) : ""),
  ];
}

/** A figure stays on one line with its unit. */
export function figureCell(row: RowResult | undefined, name: string | undefined): string {
  const program = row?.programs.find((each) => each.name === name);
  return (row && figureOf(row, program).replace(" ", "\u00a0")) || "not measured";
}

function ratioCell(row: RowResult, comparison: Comparison | undefined): string {
  if (comparison?.ratio === undefined) return "";
  const shown = shownRatio(row, comparison.ratio);
  if (times(shown.low) === times(shown.high)) return times(shown.mean);
  return ratioText(shown);
}

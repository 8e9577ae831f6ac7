/**
 * Writes the published tables, and puts them between their markers in a Markdown page. Invariant: the lines of a
 * table are chosen in advance, so a result that we lose is shown just like one that we win.
 */

import { caveatOf } from "../../src/tools/benchmark/raft/metrics.ts";
import { comparisonBetween, floorOf, rowIn } from "../../src/tools/benchmark/report/comparisons.ts";
import { programsOf, verdictText } from "../../src/tools/benchmark/report/findings.ts";
import { markdownTable } from "../../src/tools/benchmark/report/table.ts";
import {
  amount,
  capitalized,
  figureOf,
  isSpeed,
  NO_WINNER,
  ratioText,
  shownRatio,
  times,
  withClock,
} from "../../src/tools/benchmark/report/words.ts";
import type { Comparison, ResultSet, RowResult } from "../../src/tools/benchmark/results.ts";
import { isClose, isTie } from "./figures/tie.ts";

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

/** A line of a table: its label, its `suite/row`, and its two programs. */
export type Line = readonly [label: string, row: string, one: string, other: string];

/** The second program of a comparison: one that we wrote, or another library, which takes a wider margin to beat. */
export type Rival = "own" | "library";

function winnerOf(row: RowResult, comparison: Comparison | undefined): string | undefined {
  if (comparison?.ratio === undefined || isTie(shownRatio(row, comparison.ratio).mean))
    return undefined;
  if (comparison.verdict === "better") return comparison.one;
  return comparison.verdict === "worse" ? comparison.other : undefined;
}

/** Returns a table of both figures, with the winner in bold if the work was equal. A fourth heading adds their ratio. */
export function pairTable(
  { suites }: ResultSet,
  head: readonly string[],
  lines: readonly Line[],
  rival: Rival = "own",
): string {
  const rows = lines.map((line) => {
    const [label, id, one, other] = line;
    const row = rowIn(suites, id);
    if (row === undefined) return [label, "not measured"];
    const comparison = comparisonBetween(row, one, other);
    const programs = programsOf(row, { one, other });
    const isNarrow =
      rival === "library" &&
      comparison?.ratio !== undefined &&
      isClose(shownRatio(row, comparison.ratio), comparison.verdict);
    const winner = isNarrow || workNote(suites, line) ? undefined : winnerOf(row, comparison);
    const figures = programs.map((program) => {
      // A figure stays on one line with its unit.
      const text = figureOf(row, program).replace(" ", "\u00a0") || "not measured";
      return program && program.name === winner ? `**${text}**` : text;
    });
    const status = programs.map((program) => program && caveatOf(program)?.status).find(Boolean);
    const floor = floorOf(programs);
    return [
      withClock(capitalized(label), row),
      ...figures,
      status ?? ratioCell(row, comparison, isNarrow),
      floor > 0 ? amount(floor, row.unit) : "",
    ];
  });
  const notes = lines.flatMap((line) => workNote(suites, line) ?? []);
  return [markdownTable({ head, rows, holds: "figures" }), ...notes].join("\n\n");
}

/** A comparison states any difference in work after its interval. */
function workNote(suites: ResultSet["suites"], [label, id, one, other]: Line): string | undefined {
  const row = rowIn(suites, id);
  const comparison = row && comparisonBetween(row, one, other);
  if (comparison?.ratio === undefined || comparison.verdict === "noisy") return undefined;
  const work = /\), with ([^,]* messages [^,]*)/.exec(comparison.words)?.[1];
  return work && `In the line "${capitalized(label)}", the two did unequal work: ${work}.`;
}

function ratioCell(row: RowResult, comparison: Comparison | undefined, isNarrow: boolean): string {
  if (comparison?.ratio === undefined) return comparison?.words ?? "";
  const shown = shownRatio(row, comparison.ratio);
  if (comparison.verdict === "noisy") {
    const verdict = verdictText(row, comparison);
    // Within the floor, the interval describes the machine rather than the programs.
    if (verdict === "within floor") return verdict;
    return `${verdict}${isNarrow ? " but close" : ""} ${ratioText(shown, true)}`.trimEnd();
  }
  if (!isSpeed(row.unit) && isTie(shown.mean)) return "about the same size";
  const text = times(shown.low) === times(shown.high) ? times(shown.mean) : ratioText(shown, false);
  const ratio = isSpeed(row.unit) ? text : `${text} the size`;
  if (isNarrow) return `close, ${ratio}`;
  return winnerOf(row, comparison) === undefined ? `${NO_WINNER.same}, ${ratio}` : ratio;
}

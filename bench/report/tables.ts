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
  OTHER_MESSAGES,
  verdictText,
  winnerOf,
  winsWithOtherMessages,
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
import { plainName } from "../../src/tools/benchmark/row.ts";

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

/** Returns the commands that measure these published rows again, one for each suite. */
export function commandsFor(ids: readonly string[]): readonly string[] {
  const suites = new Map<string, readonly string[]>();
  for (const id of new Set(ids.map((name) => plainName({ name })))) {
    const [suite = "", ...row] = id.split("/");
    suites.set(suite, [...(suites.get(suite) ?? []), row.join("/")]);
  }
  return [...suites].map(([suite, rows]) =>
    `npm run bench -- ${suite}/${rows.join()}`.replace(/\/$/, ""),
  );
}

/** Puts the commands below a table. An id may also be a whole suite. */
export function withCommands(table: string, ids: readonly string[]): string {
  return [table, "", "```sh", ...commandsFor(ids), "```"].join("\n");
}

/**
 * Returns a table of both figures, with the winner in bold. A fourth heading adds their ratio. A fifth adds the figure of
 * a `third` program, or else the floor.
 */
export function pairTable(
  { suites }: ResultSet,
  head: readonly string[],
  lines: readonly Line[],
  third?: string,
): string {
  const notes = new Set<string>();
  const rows = lines.map(([label, id, one, other]) => {
    const saved = rowIn(suites, id);
    if (saved === undefined) return [label, "not measured"];
    const row = withSoundComparisons({ caveatOf }, saved);
    const comparison = comparisonBetween(row, one, other);
    if (comparison && winsWithOtherMessages(comparison))
      notes.add(OTHER_MESSAGES.replace("--csv", "`--csv`"));
    const cellOf = (name: string): string => {
      const program = row.programs.find((each) => each.name === name);
      // A figure stays on one line with its unit.
      const text = figureOf(row, program).replace(" ", "\u00a0") || "not measured";
      return comparison && name === winnerOf(comparison) ? `**${text}**` : text;
    };
    const programs = programsOf(row, { one, other });
    const [caveat] = programs.flatMap((program) =>
      program ? caveatsOf({ caveatOf }, program) : [],
    );
    const floor = floorOf(programs);
    return [
      withClock(capitalized(label), row),
      cellOf(one),
      cellOf(other),
      caveat?.status ?? ratioCell(row, comparison),
      third ? cellOf(third) : floor > 0 ? amount(floor, row.unit) : "",
    ];
  });
  return [markdownTable({ head, rows, holds: "figures" }), ...notes].join("\n\n");
}

function ratioCell(row: RowResult, comparison: Comparison | undefined): string {
  if (comparison?.ratio === undefined) return comparison?.words ?? "";
  const [shown, verdict] = [shownRatio(row, comparison.ratio), verdictText(row, comparison)];
  // Within the floor, the interval describes the machine rather than the programs.
  if (comparison.isWithinFloor) return verdict;
  if (comparison.verdict === "noisy") return `${verdict} ${ratioText(shown, true)}`.trimEnd();
  const text = times(shown.low) === times(shown.high) ? times(shown.mean) : ratioText(shown, false);
  const ratio = isSpeed(row.unit) ? text : `${text} the size`;
  return winnerOf(comparison) === undefined ? `${verdict}, ${ratio}` : ratio;
}

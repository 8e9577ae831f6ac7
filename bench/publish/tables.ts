/**
 * Writes the published tables, and puts them between their markers in a Markdown page. Invariant: the lines of a
 * table are chosen in advance, so a result that we lose is shown just like one that we win.
 */

import { caveatsOf } from "../../src/tools/benchmark/judge.ts";
import { caveatOf } from "../../src/tools/benchmark/raft/metrics.ts";
import { programsOf } from "../../src/tools/benchmark/report/comparisons.ts";
import { markdownTable } from "../../src/tools/benchmark/report/table.ts";
import {
  capitalized,
  figureOf,
  isSpeed,
  quantityInWords,
  withQuantity,
} from "../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../src/tools/benchmark/results.ts";
import { rowIn } from "../report/figures/lookup.ts";
import { commandsFor, type Line } from "../report/published-rows.ts";
import { type Published, rangeOf, rangeText } from "../report/published-runs.ts";
import { originsOf } from "./origins.ts";

/** The generated parts of a page, by the names in their markers. */
export type Sections = Readonly<Record<string, (results: Published) => string>>;

/** Returns the page with each section between its markers. The prose around them stays. */
export function withSections(page: string, sections: Sections, results: Published): string {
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

/** Puts the commands that measure these rows below a table. An id may also be a whole suite. */
export function withCommands(table: string, ids: readonly string[]): string {
  return `${table}\n\n${["```sh", ...commandsFor(ids), "```"].join("\n")}`;
}

/** The headings of a table. */
export interface Columns {
  /** Default: "Benchmark". */
  readonly label?: string;
  readonly one: string;
  readonly other: string;
}

/** Returns a table of figures, with the mean and the range of their ratio. A winner's figure is in bold. */
export function pairTable(results: Published, lines: readonly Line[], columns: Columns): string {
  const { label = "Benchmark", one, other } = columns;
  const rows = lines.map(([, id]) => rowIn(results.suites, id));
  const clocks = rows.map((row) => (row && quantityInWords(row)) ?? "");
  // The heading takes a clock that most lines have, so that only the others need to name theirs.
  const clock = clocks.find(
    (one) => 2 * clocks.filter((each) => each === one).length > clocks.length,
  );
  const proviso = clocks.some((each) => each && each !== clock) ? ", unless stated" : "";
  const { marks, note } = originsOf(results, lines);
  const cells = lines.map(([text, id, ...pair], at) => {
    const row = rows[at];
    if (row === undefined) return [text, "not measured", "not measured"];
    const range = rangeOf(results, id, ...pair);
    const winner = pair[["better", "worse"].indexOf(range?.verdict ?? "")];
    const programs = programsOf(row, { one: pair[0], other: pair[1] });
    const [caveat] = programs.flatMap((each) => (each ? caveatsOf({ caveatOf }, each) : []));
    const wasUnfit = results.history.some(({ figures }) =>
      pair.some((name) => figures[id]?.[name] === null),
    );
    return [
      (clocks[at] === clock ? capitalized(text) : withQuantity(capitalized(text), row)) + marks[at],
      ...pair
        .map((name) => figureCell(row, name))
        .map((cell, i) => (pair[i] === winner ? `**${cell}**` : cell)),
      range
        ? `${rangeText(row, range).replace("x", isSpeed(row.unit) ? "x" : "x the size")}`
        : (caveat?.status ?? (wasUnfit ? "often not comparable" : "")),
    ];
  });
  const ratio = rows.every((row) => row && isSpeed(row.unit)) ? "Speed ratio" : "Ratio";
  const head = [clock ? `${label} (${clock}${proviso})` : label, one, other, ratio];
  return [markdownTable({ head, rows: cells, holds: "figures" }), note]
    .filter(Boolean)
    .join("\n\n");
}

export function figureCell(row: RowResult | undefined, name: string | undefined): string {
  const program = row?.programs.find((each) => each.name === name);
  return (row && unbroken(figureOf(row, program))) || "not measured";
}

/** A figure stays on one line with its unit. */
function unbroken(text: string): string {
  return text.replace(" ", "\u00a0");
}

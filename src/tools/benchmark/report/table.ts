/**
 * Lays out a table of results for the terminal and for Markdown. A table that is too wide is folded: columns of labels,
 * such as "nodes", are removed and become section headings, such as "3 nodes".
 */

import { alignColumns, cellsOf } from "../../cells.ts";
import { printable } from "../../escape.ts";
import { wrapLine } from "../../wrap.ts";
import { capitalized, narrowInterval } from "./words.ts";

export type Cell = string | Label;

interface Label {
  readonly text: string;
  /** The label in a heading: "3" under "nodes" becomes "3 nodes". */
  readonly phrase: string;
  /** The label in a narrow terminal, and a heading for its row there. */
  readonly short?: string;
  readonly shortHeading?: string | undefined;
  /** In a narrow terminal, the rest of the text, which gets a line of its own below `short`. */
  readonly below?: string;
}

/** Returns the cell of a figure and its interval, which take two lines in a narrow terminal. */
export function stacked(figure: string, interval: string | undefined): Cell {
  const text = `${figure} ${interval}`;
  return interval ? { text, phrase: text, short: figure, below: narrowInterval(interval) } : figure;
}

export interface Table {
  readonly title?: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
  /** The sets of columns that may become section headings, in order of preference. Default: none. */
  readonly folds?: readonly (readonly number[])[];
  /** Set to use the short labels and their headings in a terminal of any width. */
  readonly isGrouped?: boolean;
  /** Printed below the table. */
  readonly note?: string;
  /** Aligns all columns after the first alike. By default, those that contain a number are aligned right. */
  readonly holds?: "figures" | "words";
}

export interface Layout {
  readonly head: readonly string[];
  /** The rows under each heading, which is empty for those that have none. */
  readonly sections: ReadonlyMap<string, readonly (readonly string[])[]>;
  readonly rows: readonly (readonly string[])[];
  /** By column. Text is aligned left, and numbers right. */
  readonly isText: readonly boolean[];
}

/** Moves the `folded` columns into headings, and drops the empty ones. */
export function layoutOf(table: Table, folded: readonly number[] = [], isNarrow = false): Layout {
  const read = (cell: Cell | undefined, as: "text" | "phrase"): string => {
    if (typeof cell !== "object") return printable(cell ?? "");
    return printable((isNarrow && as === "text" && cell.short) || cell[as]);
  };
  const kept = [...table.head.keys()].filter(
    (i) => !folded.includes(i) && table.rows.some((row) => read(row[i], "text") !== ""),
  );
  const sections = new Map<string, string[][]>();
  for (const row of table.rows) {
    const phrases = [
      ...folded.map((i) => read(row[i], "phrase")),
      ...kept.map((i) => isNarrow && typeof row[i] === "object" && row[i].shortHeading),
    ];
    const title = headingOf(phrases.filter(Boolean).join(", "));
    const below = kept.map((i) => (isNarrow && typeof row[i] === "object" && row[i].below) || "");
    const lines = [kept.map((i) => read(row[i], "text")), ...(below.some(Boolean) ? [below] : [])];
    sections.getOrInsert(title, []).push(...lines);
  }
  const rows = [...sections.values()].flat();
  const isText = kept.map((_, i) =>
    table.holds
      ? i === 0 || table.holds === "words"
      : rows.every((row) => !/^(\*\*|[(<>-] ?| )?\d/.test(row[i] ?? "")),
  );
  return { head: kept.map((i) => read(table.head[i], "text")), sections, rows, isText };
}

/** "p99" and "mine.go" keep their small letter. */
function headingOf(text: string): string {
  return /^\S*[\d.]/.test(text) ? text : capitalized(text);
}

/** Returns the table in the first layout that fits `width`, or else in the last. */
export function renderTable(table: Table, width: number): string {
  const candidates = (table.folds ?? [[]]).flatMap((folded) =>
    (table.isGrouped ? [true] : [false, true]).map((isNarrow) =>
      render(layoutOf(table, folded, isNarrow), width),
    ),
  );
  const lines =
    candidates.find((each) => each.every((line) => cellsOf(line) <= width)) ??
    candidates.at(-1) ??
    [];
  const wrapped = (text: string | undefined): readonly string[] =>
    text ? wrapLine(printable(text), width, "") : [];
  return [...wrapped(table.title), ...lines, ...wrapped(table.note)].join("\n");
}

function render({ head, sections, rows, isText }: Layout, width: number): readonly string[] {
  const top = head.map((name) => (name === "metric" ? "" : name));
  const indent = sections.size === 1 && sections.has("") ? "" : " ";
  const lines = alignColumns([top, ...rows], indent, (i) => isText[i] === true);
  const heading = lines.splice(0, 1);
  const body = [...sections].flatMap(([title, own], i) => [
    ...(i > 0 && rows.length > sections.size ? [""] : []),
    ...(title === "" ? [] : wrapLine(title, width, "")),
    ...lines.splice(0, own.length),
  ]);
  return [...heading, ...body];
}

/**
 * Returns the table without its title and note, or nothing if it has no rows. By default, its cells are Markdown
 * already.
 */
export function markdownTable(table: Table, escaped: (text: string) => string = String): string {
  const { head, rows, isText } = layoutOf(table);
  const lines = [head, isText.map((is) => (is ? ":---" : "---:")), ...rows];
  return rows.length === 0
    ? ""
    : lines.map((cells) => `| ${cells.map(escaped).join(" | ")} |`).join("\n");
}

/**
 * Lays out a table of results for the terminal and for Markdown. A table that is too wide is folded: columns of labels,
 * such as "nodes", are removed and become section headings, such as "3 nodes".
 */

import { cellsOf } from "../../cells.ts";
import { wrapLine } from "../../wrap.ts";
import { printable } from "./escape.ts";
import { capitalized } from "./words.ts";

/** A label can read differently in a heading: "3" under "nodes" becomes "3 nodes". `short` is for a narrow terminal. */
export type Cell =
  | string
  | { readonly text: string; readonly phrase: string; readonly short?: string };

export interface Table {
  readonly title?: string;
  readonly head: readonly string[];
  readonly rows: readonly (readonly Cell[])[];
  /** The sets of columns that may become section headings, in order of preference. Default: none. */
  readonly folds?: readonly (readonly number[])[];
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
export function layoutOf(table: Table, folded: readonly number[] = []): Layout {
  const read = (cell: Cell | undefined, as: "text" | "phrase"): string =>
    printable(typeof cell === "object" ? cell[as] : (cell ?? ""));
  const kept = [...table.head.keys()].filter(
    (i) => !folded.includes(i) && table.rows.some((row) => read(row[i], "text") !== ""),
  );
  const sections = new Map<string, string[][]>();
  for (const row of table.rows) {
    const title = headingOf(
      folded
        .map((i) => read(row[i], "phrase"))
        .filter(Boolean)
        .join(", "),
    );
    sections.set(title, [...(sections.get(title) ?? []), kept.map((i) => read(row[i], "text"))]);
  }
  const rows = [...sections.values()].flat();
  const isText = kept.map((_, i) =>
    table.holds
      ? i === 0 || table.holds === "words"
      : rows.every((row) => !/^[(<>-]? ?\d/.test(row[i] ?? "")),
  );
  return { head: kept.map((i) => read(table.head[i], "text")), sections, rows, isText };
}

/** "p99" and "mine.go" keep their small letter. */
function headingOf(text: string): string {
  return /^\S*[\d.]/.test(text) ? text : capitalized(text);
}

export function layoutsOf(table: Table): readonly Layout[] {
  return (table.folds ?? [[]]).map((folded) => layoutOf(table, folded));
}

/** Returns the table in the first layout that fits `width`, or else in the last. */
export function renderTable(table: Table, width: number): string {
  const shortened = (cell: Cell): Cell =>
    typeof cell === "object" ? { ...cell, text: cell.short ?? cell.text } : cell;
  const narrow = { ...table, rows: table.rows.map((row) => row.map(shortened)) };
  const candidates = (table.folds ?? [[]]).flatMap((folded) =>
    [table, narrow].map((each) => render(layoutOf(each, folded), width)),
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
  const widths = top.map((_, i) =>
    Math.max(...[top, ...rows].map((cells) => cellsOf(cells[i] ?? ""))),
  );
  const indent = sections.size === 1 && sections.has("") ? "" : " ";
  const padded = (cell: string, i: number): string => {
    const gap = " ".repeat((widths[i] ?? 0) - cellsOf(cell));
    return isText[i] ? cell + gap : gap + cell;
  };
  const aligned = (cells: readonly string[]): string =>
    (indent + cells.map(padded).join("  ")).trimEnd();
  const body = [...sections].flatMap(([title, own], i) => [
    ...(i > 0 && rows.length > sections.size ? [""] : []),
    ...(title === "" ? [] : wrapLine(title, width, "")),
    ...own.map(aligned),
  ]);
  return [aligned(top), ...body];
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

/**
 * Lays out texts side by side, in as many columns as fit the width, and the rest below them.
 *
 * Invariants:
 * - No line is wider than the given width, unless that is less than the minimum width of a column.
 * - The columns of a row have the same width, and their sections begin on the same line.
 */

import { cellsOf, expandTabs, padToCells } from "../../cells.ts";
import { wrapLine } from "../../wrap.ts";
import { fitCode, fitsWhole } from "./code-lines.ts";

/** A part of a panel, below a rule with its label. */
export interface Section {
  readonly label: string;
  readonly text: string;
  /** True if the text is a program's output, and not code. */
  readonly isOutput?: boolean;
}

/** The sections of one column, from top to bottom. All panels have the same number of sections. */
export type Panel = readonly Section[];

/** Styles for labels and rules. They must not change the width of a text. */
export interface Paint {
  readonly label: (text: string) => string;
  readonly rule: (text: string) => string;
}

/** Leaves every text unchanged. */
export const PLAIN: Paint = { label: (text) => text, rule: (text) => text };

/** The minimum width, of which two fit a terminal of 80 columns. */
const SMALLEST_COLUMN = 38;
/** From this width on, so few lines of code break that columns are still worth it. */
const ROOMY_COLUMN = 58;
const GAP = 3;
const TAB_STOP = 4;

/** Returns the smallest width that has room for this many columns. */
export function widthFor(columns: number): number {
  return columns * (SMALLEST_COLUMN + GAP) - GAP;
}

/** Returns the smallest width in which any code goes side by side in this many columns. */
export function roomyWidthFor(columns: number): number {
  return columns * (ROOMY_COLUMN + GAP) - GAP;
}

/** The number of columns in a row: all, half of them, or one, so that all rows have the same length. */
function columnsFor(panels: number, width: number): number {
  for (let rows = 1; rows < panels; rows++) {
    const columns = panels / rows;
    if (Number.isInteger(columns) && widthFor(columns) <= width) {
      return columns;
    }
  }
  return 1;
}

function cellsFor(columns: number, width: number): number {
  return Math.max(1, Math.floor((width - GAP * (columns - 1)) / columns));
}

/** Reports whether these sections read well side by side: their columns are roomy, or no line would have to break. */
export function fitBeside(sections: readonly Section[], width: number): boolean {
  const cells = cellsFor(sections.length, width);
  return cells >= ROOMY_COLUMN || sections.every(({ text }) => fitsWhole(text, cells));
}

/** Formats the panels side by side in `width` cells. Each line ends with a newline. */
export function renderPanels(panels: readonly Panel[], width: number, paint: Paint): string {
  const columns = columnsFor(panels.length, width);
  const cells = cellsFor(columns, width);
  const rows: string[] = [];
  for (let first = 0; first < panels.length; first += columns) {
    rows.push(renderRow(panels.slice(first, first + columns), cells, paint));
  }
  return rows.join("\n");
}

function renderRow(panels: readonly Panel[], cells: number, paint: Paint): string {
  const [first = []] = panels;
  return first
    .map((_, at) => {
      const beside = panels.flatMap((panel) => panel[at] ?? []);
      const crossing = paint.rule(at === 0 ? "─┬─" : "─┼─");
      const labels = beside.map(({ label }) => rule(label, cells, paint)).join(crossing);
      return `${labels}\n${renderTexts(beside, cells, paint)}`;
    })
    .join("");
}

function renderTexts(beside: readonly Section[], cells: number, paint: Paint): string {
  const columns = beside.map((section) => linesOf(section, cells));
  const height = Math.max(...columns.map((lines) => lines.length));
  let text = "";
  for (let at = 0; at < height; at++) {
    const line = columns.map((lines) => padToCells(lines[at] ?? "", cells));
    text += `${line.join(paint.rule(" │ ")).trimEnd()}\n`;
  }
  return text;
}

function rule(label: string, cells: number, paint: Paint): string {
  if (label === "") return paint.rule("─".repeat(cells));
  const [short = ""] = wrapLine(label, Math.max(1, cells - 4), "");
  const rest = "─".repeat(Math.max(0, cells - cellsOf(short) - 3));
  return `${paint.rule("─")} ${paint.label(short)} ${paint.rule(rest)}`;
}

function linesOf({ text, isOutput }: Section, cells: number): string[] {
  if (!isOutput) return fitCode(text, cells);
  const lines = text.trimEnd().split("\n");
  return lines.flatMap((line) => wrapLine(expandTabs(line, TAB_STOP), cells, "    "));
}

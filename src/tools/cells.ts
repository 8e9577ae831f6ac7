/**
 * Measures the width of text on a terminal, in cells: a letter takes one, a wide character two, a combining
 * mark none. The build bundles string-width into this file, together with anything else that the file imports.
 *
 * Invariant: a grapheme (a letter with its marks, an emoji of several code points) is never split.
 */

import stringWidth from "string-width";

const graphemes = new Intl.Segmenter(undefined, { granularity: "grapheme" });

/** Splits `text` into graphemes: characters together with their marks. */
export function charactersOf(text: string): string[] {
  return Array.from(graphemes.segment(text), ({ segment }) => segment);
}

/** The width of `text` in cells. It must not contain tabs or newlines. */
export function cellsOf(text: string): number {
  return stringWidth(text);
}

/** Replaces the tabs of `line` with spaces, with a tab stop every `stop` cells. */
export function expandTabs(line: string, stop: number): string {
  let [expanded, cells] = ["", 0];
  for (const [index, part] of line.split("\t").entries()) {
    if (index > 0) {
      const gap = stop - (cells % stop);
      expanded += " ".repeat(gap);
      cells += gap;
    }
    expanded += part;
    cells += cellsOf(part);
  }
  return expanded;
}

/** Pads `text` with spaces to a width of `cells`. */
export function padToCells(text: string, cells: number): string {
  return text + " ".repeat(Math.max(0, cells - cellsOf(text)));
}

/**
 * Lays out rows in columns, two spaces apart. Text is aligned left and figures right; by default,
 * only the first column is text.
 */
export function alignColumns(
  rows: readonly (readonly string[])[],
  indent: string = "  ",
  isText: (column: number) => boolean = (column) => column === 0,
): string[] {
  const widths: number[] = [];
  for (const row of rows)
    for (const [i, cell] of row.entries()) widths[i] = Math.max(widths[i] ?? 0, cellsOf(cell));
  const padded = (cell: string, i: number): string => {
    const gap = " ".repeat((widths[i] ?? 0) - cellsOf(cell));
    return isText(i) ? cell + gap : gap + cell;
  };
  return rows.map((row) => (indent + row.map(padded).join("  ")).trimEnd());
}

/** Tables on a phone: one with much text shows each row as a block, with the column's heading before each cell. */

/** The characters that fit into one line of a phone. */
const LINE = 48;

function textOf(html: string): string {
  return html.replace(/<[^>]*>/g, "");
}

/** Reports whether the columns of a table, whose cells are HTML, need more than a phone's width. */
export function isWordy(rows: readonly (readonly string[])[]): boolean {
  const widths = (rows[0] ?? []).map((_, i) =>
    Math.max(...rows.map((row) => textOf(row[i] ?? "").length)),
  );
  const words = rows.flat().flatMap((cell) => textOf(cell).split(" "));
  const hasLongWord = words.some(({ length }) => length > LINE / 2);
  return widths.reduce((sum, width) => sum + width, 0) > LINE && (widths.length > 2 || hasLongWord);
}

/** The attribute that names the column of a cell. `heading` is HTML. */
export function labelOf(heading: string): string {
  const label = textOf(heading);
  return label === "" ? "" : ` data-label="${label}"`;
}

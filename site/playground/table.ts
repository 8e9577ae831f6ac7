/** Draws the table of `console.table` as Node does. */

type Show = (value: unknown) => string;

/** `columns` selects the fields of the rows; by default, all of them. */
export function tableOf(data: object, columns: readonly string[] | undefined, show: Show): string {
  const cells = cellsOf(data, columns, show);
  const [head = []] = cells;
  const widths = head.map((_, i) => Math.max(...cells.map((row) => row[i]?.length ?? 0)));
  const rule = ([left, middle, right]: string): string =>
    `${left}${widths.map((width) => "─".repeat(width + 2)).join(middle)}${right}`;
  const [first, ...rest] = cells.map(
    (row) => `│ ${widths.map((width, i) => (row[i] ?? "").padEnd(width)).join(" │ ")} │`,
  );
  return [rule("┌┬┐"), first, rule("├┼┤"), ...rest, rule("└┴┘")].join("\n");
}

/** The first row has the headings. */
function cellsOf(data: object, columns: readonly string[] | undefined, show: Show): string[][] {
  if (data instanceof Map)
    return [
      ["(iteration index)", "Key", "Values"],
      ...[...data].map((pair, i) => [`${i}`, ...pair.map(show)]),
    ];
  if (data instanceof Set)
    return [["(iteration index)", "Values"], ...[...data].map((value, i) => [`${i}`, show(value)])];
  const values: unknown[] = Object.values(data);
  const fields = columns ?? [...new Set(values.filter(hasFields).flatMap(Object.keys))];
  const head = ["(index)", ...fields, ...(values.every(hasFields) ? [] : ["Values"])];
  const rows = Object.entries(data).map(([index, row]: [string, unknown]) =>
    hasFields(row)
      ? [index, ...fields.map((field) => (field in row ? show(row[field]) : ""))]
      : [index, ...fields.map(() => ""), show(row)],
  );
  return [head, ...rows];
}

function hasFields(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

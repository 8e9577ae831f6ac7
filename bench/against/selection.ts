/** The option `--only` of `bench:against`. */

import { readChoice } from "../../src/cli/run-options.ts";

/** Returns the groups of a row, and the row: a, a/b and a/b/c. */
function namesOf(row: string): string[] {
  return row.split("/").map((_, i, parts) => parts.slice(0, i + 1).join("/"));
}

/**
 * Returns the rows that `list` names, by themselves or by a group, in their own order.
 *
 * @throws {UsageError} if a name is neither.
 */
export function selectRows(list: string, rows: readonly string[]): string[] {
  const asked = readChoice("--only", list, [...new Set(rows.flatMap(namesOf))]);
  return rows.filter((row) => namesOf(row).some((name) => asked.includes(name)));
}

/** The labels in the list of outcomes. Long outputs often begin alike, so a label keeps the lines that set it apart. */

import type { Counted } from "./search.ts";

type Output = Pick<Counted, "text" | "failed">;

/** About as many characters as fit in a row. */
const SHORT = 40;

/** Abridges a long output to its error, if any, and the first line in which it differs from each of the others. */
export function labelOf({ text, failed }: Output, all: readonly Output[]): string {
  const lines = text.split("\n");
  if (all.length === 1 || text.length <= SHORT) return lines.join(" ⏎ ") || "prints nothing";
  const last = lines.length - 1;
  const kept = new Set(failed ? [last] : []);
  for (const other of all.filter((each) => each.text !== text)) {
    const theirs = other.text.split("\n");
    kept.add(lines.findIndex((line, i) => line !== theirs[i] || i === last));
  }
  const marked = lines.map((line, i) => (i === last || kept.has(i + 1) ? line : `${line} …`));
  return marked.filter((_, i) => kept.has(i)).join("\n");
}

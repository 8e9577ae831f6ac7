/** Metrics of corresponding sources, as printed by the command, written by `--json` and used in the paper. */

import { readFile } from "node:fs/promises";
import { type FileMetrics, type Measurer, type Totals, totalsOf } from "./measure.ts";
import { type SourceGroup, STYLE_LABELS } from "./sources.ts";

interface MeasuredRow {
  readonly label: string;
  readonly totals: Totals;
  readonly files: readonly FileMetrics[];
}

export interface Comparison {
  readonly kind: SourceGroup["kind"] | "allExamples";
  readonly title: string;
  readonly rows: readonly MeasuredRow[];
  readonly librariesDiffer?: true;
}

/**
 * Reads and measures the files of each group.
 *
 * @throws {SourceSyntaxError} at the first file that its grammar does not accept.
 */
export async function compare(
  groups: readonly SourceGroup[],
  measurer: Measurer,
): Promise<Comparison[]> {
  const comparisons: Comparison[] = [];
  for (const { rows, ...group } of groups) {
    const measured: MeasuredRow[] = [];
    for (const { label, paths } of rows) {
      const files: FileMetrics[] = [];
      for (const path of paths) files.push(measurer.measure(path, await readFile(path, "utf8")));
      measured.push({ label, totals: totalsOf(files), files });
    }
    comparisons.push({ ...group, rows: measured });
  }
  return comparisons;
}

/**
 * The sum of the examples, with a row for each language and style; undefined if fewer than two examples count. An
 * example counts only if it is written in all of them, and if none uses a library that does the example's work, which
 * would make that program shorter.
 */
export function allExamples(comparisons: readonly Comparison[]): Comparison | undefined {
  const complete = comparisons.filter(
    ({ kind, rows, librariesDiffer }) =>
      kind === "example" && rows.length === STYLE_LABELS.length && !librariesDiffer,
  );
  if (complete.length < 2) return undefined;
  const rows = STYLE_LABELS.map((label) => {
    const files = complete.flatMap(({ rows }) =>
      rows.filter((row) => row.label === label).flatMap((row) => row.files),
    );
    return { label, totals: totalsOf(files), files };
  });
  return { kind: "allExamples", title: `all ${complete.length} complete examples`, rows };
}

/** Keeps the runs that earlier releases saved usable, for exports and as baselines. */

import { comparedRow } from "../../../src/tools/benchmark/report/comparisons.ts";
import type { RowResult } from "../../../src/tools/benchmark/results.ts";

/** Reports show each program's mean, which runs saved by versions up to 0.4.0 lack. This computes it for them. */
export function withMeans(row: RowResult): RowResult {
  const isOld = row.programs.some(({ summary }) => summary && summary.mean === undefined);
  return isOld ? { ...row, programs: comparedRow(row, []).programs } : row;
}

/** The phrases of versions up to 0.13.0, and today's. */
const REWORDED = [
  ["a command from a client, committed and applied by the leader", "commits per second"],
  ["one of 8 places", "one of 8 permits"],
  ["two hand-overs", "two handoffs"],
] as const;

/** Returns a row's `operation` in today's words, by which `--against` recognises the row. */
export function reworded(operation: string): string {
  return REWORDED.reduce((text, [old, current]) => text.replace(old, current), operation);
}

/** The published results, which `npm run reference` writes. */

import { join } from "node:path";
import type { ResultSet, RowResult, Run } from "../../src/tools/benchmark/results.ts";
import { ROOT, readText } from "../../src/tools/root.ts";

export const REFERENCE_RUN = "site/reference-run.json";

export function readReferenceRun(root: string = ROOT): ResultSet {
  return JSON.parse(readText(join(root, REFERENCE_RUN))) as ResultSet;
}

/** Returns the rows of a suite from this run, or else from the published one, with a label that says so. */
export function ownOrPublished(
  run: Pick<Run, "suites">,
  suite: string,
): { readonly rows: readonly RowResult[]; readonly label: string } {
  const rowsIn = ({ suites }: Pick<Run, "suites">) =>
    suites.find(({ name }) => name === suite)?.rows ?? [];
  const rows = rowsIn(run);
  return rows.length > 0
    ? { rows, label: "" }
    : { rows: rowsIn(readReferenceRun()), label: "Published, not measured here: " };
}

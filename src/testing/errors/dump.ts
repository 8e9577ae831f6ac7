/** The list of goroutines in the error of a run. */

import { blocksOf, dumpOf, type Snapshot } from "../../runtime/diagnostics/report.ts";

const MAIN_ID = 1;

/** Formats the goroutines of a run. No line starts `main`, so tracing can show only its waits. */
export function dumpOfRun(all: Snapshot): string {
  const hasNothingToTrace =
    all.unattributed.length === 0 &&
    all.goroutines.every(({ id, waits }) => id === MAIN_ID && waits.length === 0);
  return hasNothingToTrace ? blocksOf(all).join("\n\n") : dumpOf(all);
}

/** The two full Rafts by number of clients, for the paper's chart and the summary of a run. */

import { comparisonBetween, rowsOfSuite } from "../../../src/tools/benchmark/report/comparisons.ts";
import type { Run } from "../../../src/tools/benchmark/results.ts";
import type { Ratio } from "../../../src/tools/benchmark/statistics.ts";

/** Returns the speed of the full Raft's goroutines relative to its threads, from the fewest clients to the most. */
export function ratiosByClients({ suites }: Run): readonly { at: number; ratio: Ratio }[] {
  const ratios = new Map<number, Ratio>();
  for (const row of rowsOfSuite(suites, "raft")) {
    const ratio = comparisonBetween(row, "csp-event-loop", "threads-event-loop")?.ratio;
    if (ratio !== undefined && row.scale?.series === "Commits by clients")
      ratios.set(row.scale.at, ratio);
  }
  return [...ratios].map(([at, ratio]) => ({ at, ratio })).sort((a, b) => a.at - b.at);
}

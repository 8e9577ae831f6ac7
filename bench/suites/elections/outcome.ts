/**
 * Summarizes the trials of one timeout range.
 *
 * Invariant: a trial that elects nobody counts as longer than all others. A quantile among those is reported as LIMIT_MS.
 */

import type { Outcome } from "../../../src/tools/benchmark/row.ts";
import { ONE_OPERATION, workOf } from "../../../src/tools/benchmark/work.ts";
import { FIGURES } from "../../report/figures/elections.ts";
import { type Downtime, LIMIT_MS } from "./conditions.ts";

/** A distribution is thinned to this many points, except in its two tails. */
const POINTS = 50;

export function outcomeOf(downtimes: readonly Downtime[], paperMs: number | undefined): Outcome {
  if (downtimes.includes("unsupported"))
    return { kind: "cannot", reason: "this version cannot turn pre-vote off" };
  const times = downtimes.filter((each) => typeof each === "number").sort((a, b) => a - b);
  const crashes = downtimes.filter((each) => each !== "unstable").length;
  if (crashes === 0)
    return {
      kind: "cannot",
      reason: `no leader lasted until the crash in ${downtimes.length} trials`,
    };
  const quantile = (share: number): number => times[Math.ceil(share * crashes) - 1] ?? LIMIT_MS;
  const stride = Math.ceil(crashes / POINTS);
  return {
    kind: "measured",
    samples: [quantile(0.5)],
    work: ONE_OPERATION,
    distribution: times
      .map((value, i) => ({ share: (i + 1) / crashes, value }))
      .filter((_, i) => i < stride || (i + 1) % stride === 0 || i >= times.length - stride),
    beside: [
      workOf(FIGURES.p90, quantile(0.9), "ms"),
      workOf(FIGURES.limit, LIMIT_MS, "ms"),
      workOf(FIGURES.trials, downtimes.length),
      workOf(FIGURES.noLeader, crashes - times.length),
      workOf(FIGURES.unstable, downtimes.length - crashes),
      ...(paperMs === undefined ? [] : [workOf(FIGURES.paper, paperMs, "ms")]),
    ],
  };
}

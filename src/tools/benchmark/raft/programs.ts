/** The two Rafts as measured programs, and the conditions under which they are compared. */

import type { RowResult } from "../results.ts";
import { type Pair, type ProgramPlan, variantOf } from "../row.ts";
import type { Deployment, Style } from "./cluster.ts";

const DEPLOYMENTS = {
  "event-loop": "event loop",
  "worker-threads": "worker threads",
  ports: "worker threads",
  tcp: "processes",
  processes: "processes",
} as const satisfies Readonly<Record<Deployment, ProgramPlan["deployment"]>>;

export function fullRaftProgram(style: Style, deployment: Deployment): ProgramPlan {
  return {
    name: `${style}-${deployment}`,
    ...variantOf(style === "csp" ? "goroutines" : "threads", DEPLOYMENTS[deployment]),
    side: "ours",
    style: style === "csp" ? "go" : "threads",
    deployment: DEPLOYMENTS[deployment],
    ...(deployment !== "event-loop" && { hasManyCores: true }),
  };
}

/**
 * On one event loop and in memory, the two Rafts must send the same messages. Elsewhere timing decides the size of a
 * batch.
 */
export const FULL_RAFT_PAIRS: readonly Pair[] = [
  { one: "csp-event-loop", other: "threads-event-loop", isClose: true },
  { one: "csp-worker-threads", other: "threads-worker-threads", isSameJob: true, isClose: true },
  { one: "csp-tcp", other: "threads-tcp", isSameJob: true, isClose: true },
  { one: "csp-processes", other: "threads-processes", isSameJob: true, isClose: true },
];

export const FAILOVER_NOTE =
  "Both Rafts draw the same election timeouts, so a difference between them is noise.";

/**
 * Returns a line for each answer about the two Rafts: "Goroutines, commits, 256 clients: 0.96x the speed of threads".
 */
export function fullRaftsInWords(rows: readonly RowResult[]): readonly string[] {
  return rows.flatMap(({ title, comparisons }) =>
    comparisons
      .filter(({ one }) => FULL_RAFT_PAIRS.some((pair) => pair.one === one))
      .map(({ words }) => `Goroutines, ${title}: ${words}.`),
  );
}

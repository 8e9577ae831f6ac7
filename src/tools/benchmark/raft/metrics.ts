/** The quantities of a Raft sweep in tables and CSV files. Saved runs and users' scripts rely on these names. */

import type { Caveat, MetricStyle } from "../report/presentation.ts";
import { MEAN_LATENCY } from "../report/uneven.ts";
import type { ProgramResult } from "../results.ts";
import { samplesBeside } from "../row.ts";
import { BYTES, LEADER_CHANGES, MESSAGES } from "../work.ts";
import { isSaturated } from "./offered-load.ts";
import { ACHIEVED, LATENESS, P99_LATENCY, QUEUED, STALLS } from "./outcomes.ts";

/** The parameters of the load, which failover and idle memory do not have. */
const LOAD_KEYS: readonly string[] = ["clients", "bytes"];

const UNDER_LOAD = {
  [P99_LATENCY]: { metric: "latency-p99", unit: "ms" },
  [LEADER_CHANGES]: { metric: "leader-changes", unit: "count" },
  [ACHIEVED]: { metric: "achieved-rate" },
  [LATENESS]: { metric: "lateness-p99", unit: "ms" },
  [MESSAGES]: { metric: "messages-per-commit" },
  [BYTES]: { metric: "bytes-per-commit" },
} as const;

const THROUGHPUT: MetricStyle = { title: "Throughput", csvUnit: "commits/s", csvFigures: {} };

export const METRICS: Readonly<Record<string, MetricStyle>> = {
  throughput: {
    ...THROUGHPUT,
    legend: () =>
      "Throughput is commits per second. Wall time includes a program's waits, and CPU time does not.",
    csvFigures: UNDER_LOAD,
  },
  // The same commits by the other clock.
  "throughput-wall": { ...THROUGHPUT, isFirst: true },
  "throughput-cpu": THROUGHPUT,
  latency: {
    title: "Median latency",
    meanTitle: "Mean latency",
    csvFigures: { ...UNDER_LOAD, [MEAN_LATENCY]: { metric: "latency-mean", unit: "ms" } },
  },
  "latency-p99": { title: "p99 latency", csvFigures: UNDER_LOAD },
  "latency-one-client": {
    title: "Latency, 1 client",
    meanTitle: "Mean latency, 1 client",
    ignores: ["clients"],
    csvFigures: {
      [P99_LATENCY]: { metric: "latency-one-client-p99", unit: "ms" },
      [MESSAGES]: { metric: "messages-per-commit-one-client" },
      [BYTES]: { metric: "bytes-per-commit-one-client" },
      [LEADER_CHANGES]: { metric: "leader-changes-one-client", unit: "count" },
      [MEAN_LATENCY]: { metric: "latency-one-client-mean", unit: "ms" },
    },
  },
  "peak-memory": {
    title: "Peak memory",
    legend: () =>
      "Peak memory is the resident size of the whole process under load, including its runtime.",
  },
  "idle-memory": { title: "Heap per idle node", ignores: LOAD_KEYS },
  failover: {
    title: "Failover",
    ignores: LOAD_KEYS,
    legend: () => "Failover is mostly the election timeout, so neither program can win it.",
    hasNoWinner: true,
    csvFigures: {},
  },
};

const STALLED = {
  status: "stalled",
  note: "a cluster stalled until the network was healed, so its throughput and latency are optimistic",
};

const SATURATED: Caveat = {
  status: "saturated",
  note: "the backlog of a saturated cluster keeps growing, so its latency is a lower bound and gets no ratio",
  hasNoRatio: true,
};

export function caveatOf(program: ProgramResult): Caveat | undefined {
  if (isSaturated(program)) return SATURATED;
  // Older saved runs lack the reason for the queue, so the text must also fit a crash.
  const reason = program.outcome.kind === "measured" && program.outcome.queuedAfter;
  const trouble = reason ? `got stuck (${reason})` : "hung or crashed";
  if (samplesBeside(program, QUEUED))
    return {
      status: "queued",
      note: `${program.title} ${trouble} when network called deliver directly, so the benchmark then passed its messages through a queue for each node. Its figures include this extra work`,
      isOfProgram: true,
    };
  return samplesBeside(program, STALLS)?.includes(1) ? STALLED : undefined;
}

/** The two standard runs: the rows that `npm start` fits into four minutes, and the rows that are published. */

import { type Cost, plainName } from "../src/tools/benchmark/row.ts";
import type { Suite } from "../src/tools/benchmark/suite.ts";
import { ECHOES, PUBLISHED as EVERYDAY } from "./suites/everyday/workload.ts";
import { WEIGHT_ROWS } from "./suites/weight/programs.ts";

/** A value for each row, by suite and row. */
export type Preset<T = unknown> = Readonly<Record<string, Readonly<Record<string, T>>>>;

/** The time that `npm start` plans for, builds included. */
export const BUDGET_MS = 222_000;
/** The time at which it is stopped on a slow machine, so that the report is written within four minutes. */
export const LIMIT_MS = 233_000;

/** The cost of a row that needs no time of its own, because the processes of an earlier row measure it too. */
const SHARED: Cost = { ms: 0, rounds: 0 };

export const START: Preset<Cost> = {
  raft: {
    "commit-throughput": { ms: 36_000, rounds: 16 },
    "commit-latency": SHARED,
    "throughput-1-clients": SHARED,
    "commit-throughput-few": { ms: 30_000, rounds: 12 },
    "throughput-4096-clients": SHARED,
    "commit-throughput-disk": { ms: 30_000, rounds: 10 },
    "commit-throughput-workers": { ms: 32_000, rounds: 10 },
  },
  "small-raft": { "commit-throughput": { ms: 52_000, rounds: 16 }, "commit-latency": SHARED },
  cores: { computation: { ms: 22_000, rounds: 6 } },
  channels: { "ping-pong": { ms: 12_000, rounds: 8 }, "stream-128": { ms: 8_000, rounds: 6 } },
  threading: { start: { ms: 2_000, rounds: 4 } },
};

function rounds(count: number, ...rows: readonly string[]): Readonly<Record<string, number>> {
  return Object.fromEntries(rows.map((row) => [row, count]));
}

/**
 * The number of rounds of each row in one reference run. On two cores, two rounds run at once, so four take no longer
 * than three, unless a round needs both cores.
 */
export const REFERENCE: Preset<number> = {
  raft: {
    "commit-throughput": 12,
    "commit-throughput-few": 8,
    ...rounds(4, "commit-latency", "throughput-1-clients", "throughput-4096-clients"),
    ...rounds(4, "peak-memory", "failover", "commit-throughput-unbatched"),
    ...rounds(4, "commit-throughput-128-bytes", "commit-throughput-128-bytes-plain"),
    ...rounds(4, "commit-throughput-tuned-gc", "throughput-4096-clients-tuned-gc"),
    ...rounds(4, "throughput-256-clients-delayed", "throughput-1-clients-delayed"),
    ...rounds(4, ...[3, 7, 15, 51].map((nodes) => `throughput-${nodes}-nodes`)),
    ...rounds(5, "commit-throughput-workers", "commit-latency-workers"),
    ...rounds(3, "ports-latency", "ports-p99", "ports-cpu"),
    ...rounds(3, "commit-throughput-deployed", "commit-latency-deployed"),
    ...rounds(3, "commit-throughput-disk", "commit-throughput-processes-1"),
    ...rounds(4, "commit-throughput-processes-16", "commit-throughput-processes-256"),
  },
  "small-raft": {
    "commit-throughput": 6,
    "commit-latency": 4,
    "two-cores": 3,
    failover: 4,
    ...rounds(4, "commit-throughput-delay-1ms", "commit-throughput-delay-5ms"),
  },
  cores: { computation: 4 },
  channels: {
    ...rounds(4, "ping-pong", "stream-128", "select-2", "for-select-2", "for-select-15"),
    ...rounds(4, "spawn", "spawn-100", "memory"),
  },
  parallel: { "stream-128-object": 3 },
  threading: { start: 4, queue: 4 },
  everyday: {
    ...rounds(4, ...Object.keys(EVERYDAY)),
    ...rounds(3, ...Object.keys(ECHOES), "small-calls", "jobs-short", "jobs-long"),
  },
  weight: rounds(4, ...WEIGHT_ROWS.map(({ name }) => name)),
  elections: { downtime: 1 },
  scale: { "one-cluster": 1, "many-clusters": 1 },
  load: { "commit-latency": 4, "commit-latency-p99": 4 },
  micro: rounds(
    4,
    "synchronous/trysend-tryrecv-buffered",
    "async/await-send-await-recv-ready",
    "async/await-recv-that-parks-woken-by-trysend",
    "async/trysend-await-select-over-2-one-ready",
    "async/await-lock-unlock",
    "generator/yield-send-yield-recv-ready",
    "generator/yield-recv-that-parks-woken-by-trysend",
    "generator/trysend-yield-select-over-2-one-ready",
    "generator/yield-lock-unlock",
  ),
};

/** Returns the rows of a preset as `suite/row`. */
export function rowsIn(preset: Preset): readonly string[] {
  return Object.entries(preset).flatMap(([suite, rows]) =>
    Object.keys(rows).map((row) => `${suite}/${row}`),
  );
}

/** Returns the `defaultRows` by which a brief run measures the rows of a preset. */
export function presetRows(preset: Preset, { name }: Suite): NonNullable<Suite["defaultRows"]> {
  return (runLength) =>
    runLength === "brief" ? preset[name] && Object.keys(preset[name]) : undefined;
}

/** Gives a suite's rows their cost and rounds, so that a published row is measured alike by every command. */
export function withPresets(suite: Suite): Suite {
  if (suite.named) return { ...suite, named: withPresets(suite.named) };
  return {
    defaultRows: presetRows(REFERENCE, suite),
    ...suite,
    plan: (...args) =>
      suite.plan(...args).map((row) => ({
        ...row,
        cost: START[suite.name]?.[plainName(row.sameAs ?? row)],
        rounds: REFERENCE[suite.name]?.[plainName(row)],
      })),
  };
}

/** The kinds of rows that measure a Raft cluster. */

import type { Pair, ProgramPlan, RowPlan } from "../row.ts";
import { type Allocation, COMMAND_BYTES } from "./applied-commands.ts";
import type { ClusterSettings } from "./cluster.ts";

/** The measurement of a row, for all its programs. */
export interface ClusterConfig
  extends Pick<ClusterSettings, "storage" | "nodes" | "clients" | "batching" | "delayMs" | "loss"> {
  readonly measure: "commits" | "failover" | "heap";
  readonly commandBytes: number;
  readonly allocation: Allocation;
  /** Set if the nodes keep their default copies even in memory. */
  readonly copies?: "on";
  /** The settings of the garbage collectors. */
  readonly collectors: "default" | "tuned";
  /** The shortest election timeout. By default, it is derived from the load and the delay (round.ts). */
  readonly electionTimeoutMs?: number;
  /** The commands per second of an open-loop load. By default, the loop is closed. */
  readonly rate?: number;
  /** The quantile that a row of latencies reports. Default: the median. */
  readonly quantile?: number;
  /** The number of commands of each client, if that is fixed in place of the duration. */
  readonly commandsEach?: number;
  /** Set if a program may wait for timers of its own. */
  readonly mayWait?: true;
  /** Set to warm nodes on worker threads up to their steady state, which doubles the time of a round. */
  readonly isSteady?: true;
  /** One process for the whole cluster, or one for each node. */
  readonly where: "one process" | "processes";
}

/** A row and what it measures. */
export interface RaftRow extends RowPlan {
  readonly config: ClusterConfig;
}

/** The defaults, from which most rows differ in one setting. */
export const USUAL: ClusterConfig = {
  measure: "commits",
  storage: "memory",
  nodes: 3,
  clients: 256,
  batching: "on",
  commandBytes: COMMAND_BYTES,
  allocation: "slab",
  collectors: "default",
  delayMs: 0,
  where: "one process",
};

/** A row before its programs are chosen. */
export type RowSpec = Omit<RaftRow, "programs" | "pairs">;

/** True if a cluster waits for a disk, a network, an election or its load, and so is measured by wall time. */
export function waits({ storage, delayMs, loss, rate }: ClusterConfig): boolean {
  return storage === "disk" || delayMs > 0 || loss !== undefined || rate !== undefined;
}

export function throughput(
  words: Pick<RowPlan, "name" | "title" | "scale" | "note">,
  differs: Partial<ClusterConfig> = {},
): RowSpec {
  const operation = "commits per second";
  const config = { ...USUAL, ...differs };
  const clock = waits(config) ? "wall" : "processor";
  return { ...words, operation, unit: "1/s", better: "higher", clock, config };
}

const TIME = { unit: "ms", better: "lower" } as const;

export function latency(differs: Partial<ClusterConfig> = {}): RowSpec {
  const operation = "median time from proposing a command to its result, with a single client";
  const config = { ...USUAL, ...differs, clients: 1 };
  return {
    name: "commit-latency",
    title: "commit latency, one client",
    operation,
    ...TIME,
    config,
  };
}

export function failover(note: string, differs: Partial<ClusterConfig> = {}): RowSpec {
  const operation = "time from stopping the leader until another node commits a command";
  const config = { ...USUAL, ...differs, measure: "failover", clients: 1 } as const;
  return { name: "failover", title: "failover", operation, ...TIME, note, config };
}

/** Returns a row for these programs. It keeps only the pairs whose two programs are both among them. */
export function rowOf(
  spec: RowSpec,
  programs: readonly ProgramPlan[],
  pairs: readonly Pair[],
): RaftRow {
  const { config } = spec;
  const names = programs.map(({ name }) => name);
  const asked = pairs
    .filter(({ one, other }) => names.includes(one) && names.includes(other))
    // The timing of a disk or a network decides the size of a batch, and so the number of messages.
    .map((pair): Pair => (waits(config) ? { ...pair, isSameJob: true } : pair));
  return {
    ...spec,
    ...(config.storage === "disk" && { needsWholeMachine: true }),
    programs,
    pairs: asked,
  };
}

/** Returns the cluster of a row that `rowOf` has made. */
export function configIn(row: RowPlan): ClusterConfig {
  return (row as RaftRow).config;
}

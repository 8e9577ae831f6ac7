/**
 * The interface of a measured cluster, wherever its nodes run: on one thread (event-loop.ts), or, in
 * bench/suites/raft, on a worker thread each or in processes.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { LeaderLostError } from "./leader-lost.ts";
import type { Tally } from "./ledger.ts";
import type { Loaded } from "./load.ts";
import type { Traffic } from "./traffic.ts";

export type Idiom = "csp" | "threads";
export type Substrate = "event-loop" | "worker-threads" | "processes";
export type StorageKind = "memory" | "disk";
/** If off, a node processes one message and one command at a time, and an append carries one entry. */
export type Batching = "on" | "off";

export interface ClusterSettings {
  readonly idiom: Idiom;
  readonly storage: StorageKind;
  readonly nodes: number;
  readonly clients: number;
  readonly batching: Batching;
  readonly electionTimeoutMs: number;
  /** The seed of the election timeouts. Clusters with the same seed draw the same ones. */
  readonly seed: number;
  /** The directory for the nodes' files. */
  readonly folder: string;
}

/** The heartbeat interval in milliseconds, the same as in bench/suites/raft/go/main.go. */
export function heartbeatMsOf({ electionTimeoutMs }: ClusterSettings): number {
  return electionTimeoutMs / 3;
}

/** The options of a node without batching. */
export const UNBATCHED = {
  maxTurnInputs: 1,
  limits: { maxAppendEntries: 1 },
} as const;

export interface Cluster {
  readonly settings: ClusterSettings;
  /** The number of threads of this process that run nodes, each of which compiles its own code. */
  readonly engines: number;
  start(): Promise<void>;
  /** The leader among the running nodes; null if there is none. */
  leader(): Promise<number | null>;
  /** Proposes a command to the leader, and resolves once it is applied. */
  propose(command: Uint8Array): Promise<number>;
  /** Runs the clients for this long, on the leader's thread. */
  load(durationMs: number): Promise<Loaded>;
  /** Stops the leader without waiting for it. */
  stopLeader(): void;
  /** The ledgers of the running nodes. */
  tallies(): Promise<readonly Tally[]>;
  /** Switches the weighing of messages, which takes time. */
  weigh(how: "each" | "none"): Promise<void>;
  traffic(): Promise<Traffic>;
  stop(): Promise<void>;
}

const PATIENCE_MS = 20_000;

/** Waits until there is a leader. Throws LeaderLostError if there is none in time. */
export async function awaitLeader(cluster: Cluster): Promise<number> {
  for (const endMs = performance.now() + PATIENCE_MS; performance.now() < endMs; await sleep(1)) {
    const id = await cluster.leader();
    if (id !== null) return id;
  }
  throw new LeaderLostError(`no leader within ${PATIENCE_MS} ms`);
}

/**
 * The interface of a measured cluster, wherever its nodes run: on one thread (event-loop.ts), or, in
 * bench/suites/raft, on a worker thread each or in processes.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { NotLeaderError, NotRunningError, OutcomeUnknownError } from "../../../raft/node/index.ts";
import { sum } from "../statistics.ts";
import type { Allocation, Digest } from "./applied-commands.ts";
import type { Instruction, Loadable, Loaded, Traffic } from "./load.ts";

export type Style = "csp" | "threads";
/**
 * "ports" has worker threads that communicate over MessagePorts. "tcp" has a bare node in each
 * process, and "processes" a server of the key-value store.
 */
export type Deployment = "event-loop" | "worker-threads" | "ports" | "tcp" | "processes";
export type StorageKind = "memory" | "disk";
/** If off, a node processes one message and one command at a time, and an append carries one entry. */
export type Batching = "on" | "off";

export interface ClusterSettings {
  readonly style: Style;
  readonly storage: StorageKind;
  readonly nodes: number;
  readonly clients: number;
  readonly batching: Batching;
  /** The length of a command. Default: COMMAND_BYTES. */
  readonly commandBytes?: number;
  /** The memory of a command. Default: "slab". */
  readonly allocation?: Allocation;
  /**
   * "off" sets `sharesCommands`. Default: "off" only in memory, where etcd's harness passes
   * commands by reference too.
   */
  readonly copies?: "on" | "off" | undefined;
  /** The time that a message takes, on an event loop. */
  readonly delayMs: number;
  /** The probability that a message is lost. If set, even to 0, a FaultyCluster measures leader changes too. */
  readonly loss?: number;
  readonly electionTimeoutMs: number;
  /** The seed of the election timeouts and the snapshot interval. Clusters with the same seed draw the same ones. */
  readonly seed: number;
  /** The directory for the nodes' files. */
  readonly folder: string;
}

/** The heartbeat interval in milliseconds, the same as in bench/suites/raft/go/main.go. */
export function heartbeatMsOf({ electionTimeoutMs }: ClusterSettings): number {
  return electionTimeoutMs / 3;
}

/**
 * Returns the number of entries between two snapshots, around the default of 10,000. It varies with the seed, because
 * at a fixed interval snapshots can fall into step with V8's young-generation collections. A Raft whose collections
 * come just after it has purged its log then looks a tenth faster.
 */
export function snapshotIntervalOf(seed: number): number {
  return 8_000 + (seed % 4_001);
}

/** The options of a node without batching. */
export const UNBATCHED = {
  maxTurnInputs: 1,
  limits: { maxAppendEntries: 1 },
} as const;

/** Traffic with its size over TCP, which counts only after `startCountingBytes`. */
export type TrafficWithBytes = Traffic & { readonly bytes: number };

export function totalTraffic(nodes: readonly TrafficWithBytes[]): TrafficWithBytes {
  const total = (key: "messages" | "bytes"): number => sum(nodes.map((node) => node[key]));
  return { messages: total("messages"), bytes: total("bytes") };
}

export interface Cluster extends Loadable {
  readonly settings: ClusterSettings;
  start(): Promise<void>;
  /** The leader among the running nodes; null if there is none. */
  leader(): Promise<number | null>;
  /** Proposes a command to the leader, and resolves once it is applied. */
  propose(command: Uint8Array): Promise<number>;
  /** Runs the clients on the leader's thread. */
  load(instruction: Instruction): Promise<Loaded>;
  /** Stops the leader without waiting for it. */
  stopLeader(): void;
  /** Returns a digest of the commands that each running node has applied. */
  digests(): Promise<readonly Digest[]>;
  /** Starts to count the bytes of messages. This slows the cluster, since each message must be encoded. */
  startCountingBytes(): Promise<void>;
  traffic(): Promise<TrafficWithBytes>;
  stop(): Promise<void>;
}

export const TIMEOUT_MS = 20_000;

/** Waits until there is a leader. Throws LeaderLostError if there is none in time. */
export async function awaitLeader(cluster: Cluster): Promise<number> {
  for (const endMs = performance.now() + TIMEOUT_MS; performance.now() < endMs; await sleep(1)) {
    const id = await cluster.leader();
    if (id !== null) return id;
  }
  throw new LeaderLostError(`no leader within ${TIMEOUT_MS} ms`);
}

/** The cluster elected no leader, or lost it under load, so the measurement is void. */
export class LeaderLostError extends Error {
  override readonly name = "LeaderLostError";
}

/** Reports whether an error means that the cluster has no leader, or that the node no longer leads it. */
export function isLeaderLost(error: unknown): boolean {
  return [LeaderLostError, NotLeaderError, OutcomeUnknownError, NotRunningError].some(
    (kind) => error instanceof kind,
  );
}

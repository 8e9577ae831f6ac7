// The equivalent of the test framework of MIT's 6.5840 labs: a simulated cluster whose servers can be disconnected, and
// which counts messages and bytes.

import { expect } from "vitest";
import type { NodeId } from "../../../src/raft/rules/index.ts";
import { Cluster, type ClusterOptions } from "../../../src/raft/simulation/cluster.ts";
import { encodeCommand } from "../../../src/raft/simulation/registers.ts";
import { drawMs, pause, within } from "../../../src/raft/simulation/waiting.ts";
import type { MemoryDisk } from "../../../src/raft/storage/memory.ts";
import { recordBytes } from "../../../src/raft/storage/record.ts";
import { type NetworkFaults, reliableNetwork } from "../../../src/raft/transport/memory.ts";
import { weightOf } from "../../../src/raft/transport/message-frames.ts";
import { spawn } from "../../../src/runtime/goroutines/goroutine.ts";
import { randomBelow } from "../../../src/runtime/scheduler/random.ts";
import { monotonicNow } from "../../../src/runtime/time/clock.ts";

/** The time limit for electing a leader. */
const ELECTION_BUDGET_MS = 5_000;
/** The time limit for agreeing on a command while a majority is connected. */
const AGREEMENT_BUDGET_MS = 10_000;
/** The lab's RaftElectionTimeout, for which its tests wait until elections are over. */
export const SETTLE_MS = 1_000;

/** Loses one in ten requests and replies, and delays the others by up to 26 ms. */
export const unreliable: NetworkFaults = { ...reliableNetwork, dropRate: 0.1, maxDelayMs: 26 };

/** The lab delays two thirds of the replies by 0.2 to 2.2 s. This delays a third of all messages. */
export const reordering: NetworkFaults = { ...unreliable, reorderRate: 1 / 3, reorderMs: 2_200 };

export interface LabCase {
  /** The name of the test in 6.5840. */
  readonly name: string;
  readonly title: string;
  readonly servers: number;
  readonly options?: Partial<ClusterOptions>;
  readonly run: (lab: Lab) => Promise<void>;
}

export class Lab {
  readonly cluster: Cluster;
  messages = 0;
  bytes = 0;
  readonly #disconnected: Set<NodeId> = new Set();
  #values = 0;

  constructor(
    makeNode: ClusterOptions["makeNode"],
    servers: number,
    options: Partial<ClusterOptions> = {},
  ) {
    this.cluster = new Cluster({
      makeNode,
      voters: servers,
      electionTimeoutMs: 400,
      heartbeatMs: 100,
      syncMs: [0.1, 1],
      network: { ...reliableNetwork, minDelayMs: 0.1, maxDelayMs: 1 },
      networkObserver: {
        sent: (message) => {
          this.messages++;
          this.bytes += weightOf(message);
        },
      },
      ...options,
    });
  }

  get ids(): readonly NodeId[] {
    return this.cluster.members.map(({ id }) => id);
  }

  /** The servers that are running and connected. */
  get connected(): readonly NodeId[] {
    return this.cluster.up().flatMap(({ id }) => (this.#disconnected.has(id) ? [] : [id]));
  }

  // ------------------------------------------------------------------------------------- connections

  disconnect(...ids: readonly NodeId[]): void {
    for (const id of ids) this.#disconnected.add(id);
    this.#rewire();
  }

  connect(...ids: readonly NodeId[]): void {
    for (const id of ids) this.#disconnected.delete(id);
    this.#rewire();
  }

  #rewire(): void {
    const { network } = this.cluster;
    network.heal();
    for (const id of this.#disconnected)
      for (const other of this.ids) if (other !== id) network.cut(id, other);
  }

  async crash(...ids: readonly NodeId[]): Promise<void> {
    for (const id of ids) await this.cluster.crash(id);
  }

  async start(...ids: readonly NodeId[]): Promise<void> {
    for (const id of ids) await this.cluster.start(id);
  }

  // ----------------------------------------------------------------------------------------- leaders

  /** The lab's checkOneLeader: waits until a connected server leads, and returns it. */
  async leader(): Promise<NodeId> {
    const endMs = monotonicNow() + ELECTION_BUDGET_MS;
    for (;;) {
      const leader = this.leaderNow();
      if (leader !== null) return leader;
      expect(monotonicNow(), "there is a leader within 5 s").toBeLessThan(endMs);
      await pause(20);
    }
  }

  /** Returns the connected leader of the latest term. The cluster checks that no term has two leaders. */
  leaderNow(): NodeId | null {
    let best: { readonly id: NodeId; readonly term: number } | null = null;
    for (const id of this.connected) {
      const raft = this.cluster.member(id).life?.raft;
      if (raft?.role === "leader" && raft.term > (best?.term ?? 0)) best = { id, term: raft.term };
    }
    return best?.id ?? null;
  }

  async term(id: NodeId): Promise<number> {
    return (await this.cluster.node(id).status()).term;
  }

  /** The lab's checkNoLeader. */
  expectNoLeader(): void {
    expect(this.leaderNow(), "nobody leads without a majority").toBeNull();
  }

  /** Returns the running servers other than `not`. */
  others(...not: readonly NodeId[]): NodeId[] {
    return this.cluster.up().flatMap(({ id }) => (not.includes(id) ? [] : [id]));
  }

  // --------------------------------------------------------------------------------------- agreement

  /** Returns a value that no other command sets, of at least `bytes` bytes. */
  newValue(bytes = 0): string {
    return `${++this.#values}`.padEnd(bytes, ".");
  }

  /** The lab's Start: proposes a command without waiting for the outcome. */
  propose(id: NodeId, value: string = this.newValue()): string {
    const node = this.cluster.node(id);
    const command = encodeCommand({ kind: "set", key: keyOf(value), value });
    spawn(async () => {
      // The tests check the outcome in the state machines.
      await node.propose(command).catch(() => undefined);
    }, []);
    return value;
  }

  /** Returns the number of running servers that have applied the value. */
  appliedOn(value: string): number {
    const { cluster } = this;
    return cluster.up().filter(({ id }) => cluster.peek(id, keyOf(value)) === value).length;
  }

  /** The lab's one: proposes a command, repeatedly if needed, until `servers` servers have applied it. */
  async agree(servers: number, value: string = this.newValue()): Promise<string> {
    const endMs = monotonicNow() + AGREEMENT_BUDGET_MS;
    while (this.appliedOn(value) < servers) {
      expect(monotonicNow(), `${servers} servers agree within 10 s`).toBeLessThan(endMs);
      const leader = this.leaderNow();
      if (leader === null) await pause(20);
      else {
        this.propose(leader, value);
        await this.#applied(value, servers, 2_000);
      }
    }
    return value;
  }

  async #applied(value: string, servers: number, timeoutMs: number): Promise<void> {
    const endMs = monotonicNow() + timeoutMs;
    while (this.appliedOn(value) < servers && monotonicNow() < endMs) await pause(10);
  }

  /** Checks that no server applies the values within two seconds. */
  async expectNotApplied(...values: readonly string[]): Promise<void> {
    await pause(2 * SETTLE_MS);
    for (const value of values) expect(this.appliedOn(value), "applied without a majority").toBe(0);
  }

  /** Returns the size of a server's log on disk. */
  logBytes(id: NodeId): number {
    const disk = this.cluster.member(id).disk.watched as MemoryDisk;
    return recordBytes({ entries: disk.recovered().entries });
  }

  // -------------------------------------------------------------------------------------- randomness

  pick<T>(values: readonly T[]): T {
    return values[randomBelow(values.length)] as T;
  }

  draw(min: number, below: number): number {
    return drawMs(min, below);
  }

  /** Returns true with the given probability. */
  chance(probability: number): boolean {
    return this.draw(0, 1) < probability;
  }

  /** Proposes a command and returns whether the server has acknowledged it within the time limit. */
  async tryPropose(id: NodeId, value: string, timeoutMs: number): Promise<boolean> {
    const command = encodeCommand({ kind: "set", key: keyOf(value), value });
    const { life } = this.cluster.member(id);
    if (life === null) return false;
    return within(timeoutMs, (signal) => life.node.propose(command, signal)).catch(() => false);
  }
}

// The number of keys is limited to keep snapshots small.
function keyOf(value: string): string {
  return `k${Number.parseInt(value, 10) % 10_000}`;
}

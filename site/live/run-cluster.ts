/**
 * Runs one cluster in virtual time, applies the reader's actions, and records it for the page.
 *
 * Invariants:
 * - A run depends only on the Raft, the seed and the actions, so the page simply repeats it when an action is added.
 * - Random values that both Rafts must share (election timeouts, link delays) have their own random streams. Delays
 *   are not whole milliseconds, since events at the same instant would be ordered by the seed, and differently for
 *   each Raft.
 */

import { observe } from "../../src/observe/index.ts";
import { newNode as newGoroutineNode } from "../../src/raft/csp/index.ts";
import { CatchUpError } from "../../src/raft/node/errors.ts";
import {
  ConfigurationError,
  currentConfiguration,
  type Message,
  NotLeaderError,
  type Raft,
  RefusedError,
  RemovedError,
  votersOf,
} from "../../src/raft/rules/index.ts";
import { entryAt, lastIndex } from "../../src/raft/rules/replication/log.ts";
import { Cluster, encodeCommand, type RegisterAnswer } from "../../src/raft/simulation/index.ts";
import { pause, within } from "../../src/raft/simulation/waiting.ts";
import { newNode as newThreadsNode } from "../../src/raft/threads/index.ts";
import { spawn } from "../../src/runtime/goroutines/goroutine.ts";
import { monotonicNow } from "../../src/runtime/time/clock.ts";
import { external, simulate } from "../../src/testing/index.ts";
import { Recorder } from "../trace/recorder.ts";
import { type Action, EVERYONE, linkOf, linksAt, linksOf, NODES } from "./actions.ts";
import { BeatRecorder } from "./beats.ts";
import type {
  Chunk,
  Flight,
  Landing,
  LogCell,
  Moment,
  Obstacle,
  Style,
  Unanswered,
} from "./recording.ts";

const ELECTION_MS = 300;
const HEARTBEAT_MS = 100;
const SYNC_MS = 5;
/** The shortest delay of a message, and the most that a link adds to it. */
const NEAR_MS = 14;
const FAR_MS = 12;
/** The extra delay on a slowed link. */
const SLOW_MS = 60;

/** The time limits of a client: to find the leader, and for each answer. */
const CLIENT_MS = 3_000;
const ANSWER_MS = 400;
const RETRY_MS = 40;

export interface RunOptions {
  readonly style: Style;
  readonly seed: number;
  readonly actions: readonly Action[];
  /** The virtual time that a chunk covers. */
  readonly chunkMs: number;
  /** Receives everything recorded since the last call. Returning true ends the run; a promise pauses it. */
  give(chunk: Chunk): Promise<boolean> | boolean;
}

export async function runCluster(options: RunOptions): Promise<void> {
  const run = new ClusterRun(options);
  const stop = observe(run.beats);
  try {
    await simulate(options.seed, () => run.live(), { leaks: "abandon" });
  } finally {
    stop();
  }
}

class ClusterRun {
  readonly beats: BeatRecorder = new BeatRecorder();
  readonly #options: RunOptions;
  readonly #distances: ReadonlyMap<string, number>;
  #moments: Moment[] = [];
  #flights: Flight[] = [];
  #landings: Landing[] = [];
  #unanswered: Unanswered[] = [];
  #flightCount = 0;
  readonly #recorder = new Recorder<Flight>({
    turned: (raft) => {
      // A thread can only end a turn while it holds the lock.
      if (this.#options.style === "threads") this.beats.markLocked();
      this.#note(this.#momentOf(raft));
    },
    sent: (message) => this.#takeOff(message),
    arrived: (_, { id }) => this.#landings.push({ id, ms: monotonicNow(), arrived: true }),
  });
  /** The latest state and the election timeout of each node. */
  readonly #latest: Map<number, Moment> = new Map();
  readonly #timeouts: Map<number, number> = new Map();
  /** The nodes without power. One may still end the turn that it had begun, which the page must not show. */
  readonly #down: Set<number> = new Set();
  /** Those of them that have shut down because they were removed. */
  readonly #removed: Set<number> = new Set();
  /** The latest answer to a client that looked for the leader. */
  #lookup: { readonly ms: number; readonly leader: number | null } | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
    this.#distances = distancesOf(options.seed);
  }

  async live(): Promise<void> {
    const { actions, chunkMs } = this.#options;
    const cluster = this.#newCluster();
    this.#wire(cluster);
    for (const node of EVERYONE) this.#note(followerOf(node));
    await cluster.startAll();
    for (const node of EVERYONE) this.#watchForRemoval(cluster, node);
    for (const queue of Map.groupBy(actions, queueOf).values()) {
      spawn(async () => {
        for (const action of queue) {
          await pauseUntil(action.atMs);
          await this.#act(cluster, action);
        }
      }, []);
    }
    for (let ms = chunkMs; ; ms += chunkMs) {
      await pauseUntil(ms);
      const over = this.#options.give(this.#take());
      if (typeof over === "boolean" ? over : await external(() => over)) return;
    }
  }

  #take(): Chunk {
    const chunk: Chunk = {
      untilMs: monotonicNow(),
      beats: this.beats.take(),
      moments: this.#moments,
      flights: this.#flights,
      landings: this.#landings,
      unanswered: this.#unanswered,
    };
    [this.#moments, this.#flights, this.#landings, this.#unanswered] = [[], [], [], []];
    return chunk;
  }

  // ------------------------------------------------------------------------------------- the cluster

  #newCluster(): Cluster {
    const { style, seed } = this.#options;
    const newNode = style === "go" ? newGoroutineNode : newThreadsNode;
    const draws = Array.from({ length: NODES + 1 }, (_, id) => randomStream(seed * 31 + id * 7919));
    return new Cluster({
      voters: NODES,
      electionTimeoutMs: ELECTION_MS,
      heartbeatMs: HEARTBEAT_MS,
      syncMs: [SYNC_MS, SYNC_MS],
      network: {
        dropRate: 0,
        duplicateRate: 0,
        reorderRate: 0,
        reorderMs: 0,
        minDelayMs: NEAR_MS,
        maxDelayMs: NEAR_MS,
      },
      makeNode: (options) =>
        newNode<RegisterAnswer>({
          ...this.#recorder.watch(options),
          random: () => this.#drawTimeout(options.id, draws[options.id] as () => number),
        }),
    });
  }

  /** Applies the current state of the links to the network. */
  #wire({ network }: Cluster): void {
    const { cut, slow } = linksAt(this.#options.actions, monotonicNow());
    network.heal();
    for (const [link, farMs] of this.#distances) {
      const [one = 0, other = 0] = link.split("-").map(Number);
      network.slow(one, other, farMs + (slow.has(link) ? SLOW_MS : 0));
      if (cut.has(link)) network.cut(one, other);
    }
  }

  async #act(cluster: Cluster, action: Action): Promise<void> {
    const { kind, node, text } = action;
    switch (kind) {
      case "kill":
        if (cluster.member(node).life === null) return;
        this.#showDown(node);
        return cluster.crash(node);
      case "start":
        return this.#start(cluster, node);
      case "cut":
      case "join":
      case "slow": {
        const links = new Set(linksOf(action));
        if (kind === "cut") this.#lose(({ from, to }) => links.has(linkOf(from, to)));
        return this.#wire(cluster);
      }
      case "write": {
        const command = encodeCommand({ kind: "set", key: "x", value: text });
        return this.#ask(cluster, action, (id, signal) =>
          cluster.node(id).propose(command, signal),
        );
      }
      case "remove":
      case "add": {
        const changes = [{ kind: kind === "add" ? ("addVoter" as const) : kind, node }];
        return this.#ask(cluster, action, async (id, signal) => {
          // An operator starts a server before adding it. It may shut down again until the leader has heard of that.
          if (kind === "add" && this.#removed.has(node)) await this.#start(cluster, node);
          return cluster.node(id).changeMembership(changes, signal);
        });
      }
    }
  }

  async #start(cluster: Cluster, node: number): Promise<void> {
    if (cluster.member(node).life !== null) return;
    this.#down.delete(node);
    this.#removed.delete(node);
    await cluster.start(node);
    this.#watchForRemoval(cluster, node);
  }

  #watchForRemoval(cluster: Cluster, node: number): void {
    const { life } = cluster.member(node);
    life?.node.ended().catch((error: unknown) => {
      if (!(error instanceof RemovedError) || this.#down.has(node)) return;
      this.#showDown(node, { isRemoved: true });
      this.#removed.add(node);
    });
  }

  #showDown(node: number, reason?: Pick<Moment, "isRemoved">): void {
    const latest = this.#latest.get(node) ?? followerOf(node);
    this.#note({ ...latest, t: monotonicNow(), role: "down", due: 0, ...reason });
    this.#down.add(node);
    this.#lose(({ to }) => to === node);
  }

  /** All clients of one millisecond get the same answer, so that none overtakes another as an election ends. */
  #leaderOf(cluster: Cluster): number | null {
    const ms = Math.floor(monotonicNow());
    if (this.#lookup?.ms !== ms) this.#lookup = { ms, leader: cluster.leaderNow() };
    return this.#lookup.leader;
  }

  /**
   * Asks the node to which a write is addressed, or else the current leader, until it answers. Attempts are timed from
   * the action, not from the last failure, so that requests that fail together are repeated in their order.
   */
  async #ask(
    cluster: Cluster,
    action: Action,
    question: (id: number, signal: AbortSignal) => Promise<unknown>,
  ): Promise<void> {
    const node = action.kind === "write" ? action.node : 0;
    const endMs = monotonicNow() + CLIENT_MS;
    let obstacle: Obstacle = "no leader";
    let mayTakeEffect = false;
    for (let ms = action.atMs; ms < endMs; ms += RETRY_MS) {
      if (ms < Math.floor(monotonicNow())) continue;
      await pauseUntil(ms);
      const asked = node > 0 ? node : this.#leaderOf(cluster);
      if (asked !== null && cluster.member(asked).life !== null) {
        try {
          await within(ANSWER_MS, (signal) => question(asked, signal));
          return;
        } catch (error) {
          obstacle = obstacleOf(error, action);
          mayTakeEffect ||= obstacle === "no answer";
          // The node may have lost its leadership or its majority. Only a request to the leader is retried.
          if (node > 0 || obstacle === "last member") break;
        }
      }
    }
    const isDown = action.kind !== "remove" && this.#down.has(action.node);
    if (isDown) obstacle = "no power";
    this.#unanswered.push({ t: monotonicNow(), action, obstacle, mayTakeEffect });
  }

  // ------------------------------------------------------------------------------- what is recorded

  /**
   * Draws a node's election timeout, and records an estimate of its deadline. The node draws at its start, at each
   * timeout and in each term. Its next turn records the exact deadline.
   */
  #drawTimeout(node: number, draw: () => number): number {
    const drawn = draw();
    const timeoutMs = ELECTION_MS * (1 + drawn);
    this.#timeouts.set(node, timeoutMs);
    const latest = this.#latest.get(node);
    if (latest !== undefined && latest.role !== "leader") {
      const role = latest.role === "down" ? "follower" : latest.role;
      const { isRemoved: _, ...state } = latest;
      this.#note({ ...state, t: monotonicNow(), role, due: monotonicNow() + timeoutMs });
    }
    return drawn;
  }

  #momentOf(raft: Raft): Moment {
    const node = raft.options.id;
    const waits = raft.role !== "leader";
    return {
      t: monotonicNow(),
      node,
      role: raft.role,
      term: raft.term,
      commit: raft.commitIndex,
      due: waits ? Math.max(raft.timerMs, 0) + (this.#timeouts.get(node) ?? 0) : 0,
      log: logOf(raft),
      voters: votersOf(currentConfiguration(raft)),
    };
  }

  #note(moment: Moment): void {
    if (this.#down.has(moment.node)) return;
    const latest = this.#latest.get(moment.node);
    if (latest !== undefined && looksSame(latest, moment)) return;
    this.#latest.set(moment.node, moment);
    this.#moments.push(moment);
  }

  #takeOff(message: Message): Flight | undefined {
    const { from, to, kind } = message;
    const link = linkOf(from, to);
    const { cut, slow } = linksAt(this.#options.actions, monotonicNow());
    const takesMs = NEAR_MS + (this.#distances.get(link) ?? 0) + (slow.has(link) ? SLOW_MS : 0);
    const flight: Flight = {
      id: this.#flightCount++,
      from,
      to,
      kind,
      sentMs: monotonicNow(),
      arrivesMs: monotonicNow() + takesMs,
      lost: cut.has(link),
      entries: message.kind === "append" ? message.entries.length : 0,
      granted: "granted" in message ? message.granted : true,
    };
    this.#flights.push(flight);
    return flight.lost ? undefined : flight;
  }

  /** Drops the messages in flight for which `isLost` is true. */
  #lose(isLost: (flight: Flight) => boolean): void {
    const { inFlight } = this.#recorder;
    for (const [message, flight] of inFlight) {
      if (!isLost(flight)) continue;
      inFlight.delete(message);
      this.#landings.push({ id: flight.id, ms: monotonicNow(), arrived: false });
    }
  }
}

/** Actions that take time and could undo each other share a queue, in which each waits for the one before. */
function queueOf(action: Action): unknown {
  const { kind, node } = action;
  if (kind === "kill" || kind === "start") return `power of node ${node}`;
  return kind === "remove" || kind === "add" ? "membership" : action;
}

function pauseUntil(ms: number): Promise<void> {
  return pause(Math.max(ms - monotonicNow(), 0));
}

function obstacleOf(error: unknown, { kind }: Action): Obstacle {
  if (error instanceof ConfigurationError) return kind === "remove" ? "last member" : "refused";
  if (error instanceof NotLeaderError) return "not the leader";
  if (error instanceof CatchUpError) return "not caught up";
  return error instanceof RefusedError ? "refused" : "no answer";
}

function followerOf(node: number): Moment {
  return { t: 0, node, role: "follower", term: 0, commit: 0, due: 0, log: [], voters: EVERYONE };
}

function looksSame(one: Moment, other: Moment): boolean {
  return (
    one.role === other.role &&
    one.term === other.term &&
    one.commit === other.commit &&
    Math.trunc(one.due) === Math.trunc(other.due) &&
    one.voters.join() === other.voters.join() &&
    one.log.length === other.log.length &&
    one.log.every((cell, i) => cell.term === other.log[i]?.term && cell.text === other.log[i]?.text)
  );
}

function logOf(raft: Raft): LogCell[] {
  const cells: LogCell[] = [];
  for (let index = 1; index <= lastIndex(raft.log); index++) {
    const entry = entryAt(raft.log, index);
    if (entry === undefined) continue;
    const { term, kind, data } = entry;
    const text = kind === "command" ? writtenIn(data) : kind === "configuration" ? "±" : "";
    cells.push({ term, text });
  }
  return cells;
}

function writtenIn(command: Uint8Array): string {
  return (JSON.parse(new TextDecoder().decode(command)) as { readonly value: string }).value;
}

/** The extra delay of each link, derived from the seed. */
function distancesOf(seed: number): ReadonlyMap<string, number> {
  const draw = randomStream(seed ^ 0x51ed);
  const distances = new Map<string, number>();
  for (let one = 1; one <= NODES; one++)
    for (let other = one + 1; other <= NODES; other++)
      distances.set(linkOf(one, other), draw() * FAR_MS);
  return distances;
}

/** An independent random stream (mulberry32). */
function randomStream(seed: number): () => number {
  let state = Math.imul(seed, 0x9e3779b9);
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}

/**
 * One trial of the experiment behind figure 16 of the Raft paper (9.3), in virtual time. As in the paper, there are five
 * servers with logs of different lengths, and heartbeats come every half of the minimum timeout. The leader crashes at
 * a random time between two heartbeats.
 *
 * Invariants:
 * - The seed and the conditions determine the result.
 * - A trial without a downtime says why, so that none is dropped silently.
 */

import { after, chan, recv, select, sleep } from "goroutine-kit";
import { configurationOf, type NodeStatus, type RaftNode } from "goroutine-kit/raft";
import type { newNode } from "goroutine-kit/raft/csp";
import { MemoryDisk, MemoryStorage } from "goroutine-kit/raft/storage";
import { MemoryNetwork, reliableNetwork, type Transport } from "goroutine-kit/raft/transport";
import { simulate } from "goroutine-kit/testing";
import { now } from "goroutine-kit/time";
import { type Conditions, type Downtime, JITTER, LIMIT_MS } from "./conditions.ts";

type Message = Parameters<Transport["send"]>[0];

const IDS = [1, 2, 3, 4, 5];
/** The time allowed for the first election, in maximum timeouts. */
const SETUP_TIMEOUTS = 20;

export function runTrial(
  makeNode: typeof newNode,
  conditions: Conditions,
  seed: number,
): Promise<Downtime> {
  return simulate(seed, () => new Trial(makeNode, conditions).run(), { leaks: "abandon" });
}

class Trial {
  readonly #conditions: Conditions;
  readonly #heartbeatMs: number;
  readonly #nodes: readonly RaftNode<void>[];
  /** Decides whether a message is sent. */
  #passes: (message: Message) => boolean = () => true;
  #hasPreVoted = false;
  #onArrival: (message: Message) => void = () => {};

  constructor(makeNode: typeof newNode, conditions: Conditions) {
    const { minMs, maxMs, delayMs, syncMs, preVote } = conditions;
    this.#conditions = conditions;
    this.#heartbeatMs = minMs / 2;
    const network = new MemoryNetwork({
      ...reliableNetwork,
      minDelayMs: delayMs * (1 - JITTER),
      maxDelayMs: delayMs * (1 + JITTER),
    });
    const sync = () => sleep(syncMs * (1 + JITTER * (2 * Math.random() - 1)));
    this.#nodes = IDS.map((id) =>
      makeNode({
        id,
        bootstrap: configurationOf(IDS),
        storage: new MemoryStorage(new MemoryDisk(), syncMs > 0 ? sync : null),
        transport: this.#intercepted(network.endpoint(id)),
        stateMachine: { apply() {}, capture: () => () => new Uint8Array(), restore() {} },
        electionTimeoutMs: minMs,
        heartbeatMs: this.#heartbeatMs,
        // A node's timeout is electionTimeoutMs * (1 + random()).
        random: () => (Math.random() * (maxMs - minMs)) / minMs,
        limits: preVote ? {} : { preVote },
      }),
    );
  }

  async run(): Promise<Downtime> {
    const status = await this.#electFirstLeader();
    if (status === undefined) return "unstable";
    const leader = this.#nodes[status.id - 1] as RaftNode<void>;
    await this.#staggerLogs(leader);
    if (!(await this.#sendLastHeartbeats(status))) return "unstable";
    await sleep(Math.random() * this.#heartbeatMs);
    await leader.stop();
    // A node with an empty log asks for pre-votes even if they are off, so only this election counts.
    this.#hasPreVoted = false;
    const downtime = await this.#awaitSuccessor(status);
    return this.#hasPreVoted && !this.#conditions.preVote ? "unsupported" : downtime;
  }

  async #electFirstLeader(): Promise<NodeStatus | undefined> {
    const { minMs, maxMs, delayMs, syncMs } = this.#conditions;
    // If the range of timeouts is narrow compared with the time that a vote takes, the votes keep splitting. One node
    // then gets a head start, so that there is a first leader to crash.
    const needsHeadStart = maxMs - minMs <= 4 * (delayMs + syncMs);
    for (const node of this.#nodes) {
      await node.start();
      if (node.id === 1 && needsHeadStart) await sleep(this.#heartbeatMs);
    }
    for (const endMs = now() + SETUP_TIMEOUTS * maxMs; now() < endMs;) {
      await sleep(maxMs);
      const leader = (await this.#statuses()).find(
        ({ role, commitIndex }) => role === "leader" && commitIndex > 0,
      );
      if (leader !== undefined) return leader;
    }
    return undefined;
  }

  /** Gives the followers logs of four different lengths, so that two of them cannot win an election. */
  async #staggerLogs(leader: RaftNode<void>): Promise<void> {
    const { delayMs, syncMs } = this.#conditions;
    const reached = IDS.filter((id) => id !== leader.id);
    this.#passes = ({ kind, to }) => kind !== "append" || reached.includes(to);
    while (reached.length > 1) {
      reached.splice(Math.floor(Math.random() * reached.length), 1);
      // The last command reaches no majority, so it is rejected when the leader stops.
      leader.propose(new Uint8Array(1)).catch(() => {});
      await sleep(1 + 2 * (delayMs + syncMs));
    }
  }

  /** Lets one more heartbeat round restart all timers together. Returns false if the leader has not lasted. */
  async #sendLastHeartbeats({ id, term }: NodeStatus): Promise<boolean> {
    const sent = chan<true>(1);
    let lastRound: number | undefined;
    this.#passes = (message) => {
      if (message.from !== id) return true;
      // A heartbeat with round 0 is only a commit broadcast, and starts no heartbeat round.
      if (message.kind !== "heartbeat" || message.round === 0) return false;
      lastRound ??= message.round;
      sent.trySend(true);
      return message.round === lastRound;
    };
    const event = await select({ sent: recv(sent), late: recv(after(this.#conditions.minMs)) });
    return event.case === "sent" && (await this.#statuses()).every((each) => each.term === term);
  }

  /** Measures the time until the other three servers have heard from a new leader. */
  async #awaitSuccessor(crashed: NodeStatus): Promise<Downtime> {
    const crashMs = now();
    const elected = chan<true>(1);
    const followersByTerm = new Map<number, Set<number>>();
    this.#onArrival = ({ kind, term, to }) => {
      if (term <= crashed.term || (kind !== "append" && kind !== "heartbeat")) return;
      const followers = followersByTerm.get(term) ?? new Set();
      followersByTerm.set(term, followers.add(to));
      if (followers.size === IDS.length - 2) elected.trySend(true);
    };
    const event = await select({ elected: recv(elected), late: recv(after(LIMIT_MS)) });
    return event.case === "elected" ? now() - crashMs : "no leader";
  }

  #statuses(): Promise<NodeStatus[]> {
    return Promise.all(this.#nodes.map((node) => node.status()));
  }

  #intercepted(endpoint: Transport): Transport {
    return {
      open: (receiver) =>
        endpoint.open({
          unreachable: (node) => receiver.unreachable(node),
          deliver: (message) => {
            this.#onArrival(message);
            receiver.deliver(message);
          },
        }),
      send: (message) => {
        this.#hasPreVoted ||= message.kind === "preVote";
        if (this.#passes(message)) endpoint.send(message);
      },
      close: () => endpoint.close(),
    };
  }
}

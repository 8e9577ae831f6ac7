/**
 * Records traces of a real Raft cluster for the report: five nodes in virtual time, their first election, and the
 * failover after the leader loses power. They depend only on the seed.
 */

import { newNode } from "../../src/raft/csp/node.ts";
import type { Message, NodeId, Role } from "../../src/raft/rules/index.ts";
import { Cluster } from "../../src/raft/simulation/cluster.ts";
import { encodeCommand } from "../../src/raft/simulation/registers.ts";
import { pause } from "../../src/raft/simulation/waiting.ts";
import { monotonicNow } from "../../src/runtime/time/clock.ts";
import { simulate } from "../../src/testing/index.ts";
import { Recorder } from "./recorder.ts";
import { clipped, type RoleSpan, type Trace, type TraceMark, type TraceMessage } from "./trace.ts";

const SEED = 4;
const NODES: readonly NodeId[] = [1, 2, 3, 4, 5];

/** The time recorded before and after an event. */
const BEFORE_MS = 30;
const AFTER_MS = 25;

/** Slow enough to show messages in flight. */
const network = {
  dropRate: 0,
  duplicateRate: 0,
  reorderRate: 0,
  reorderMs: 0,
  minDelayMs: 3,
  maxDelayMs: 9,
};

export type Traces = Readonly<Record<"election" | "failover", Trace>>;

export function recordTraces(): Promise<Traces> {
  return simulate(SEED, live, { leaks: "abandon" });
}

async function live(): Promise<Traces> {
  const timeline = new Timeline();
  const cluster = new Cluster({
    makeNode: (options) => {
      timeline.becomes(options.id, "follower", 0);
      return newNode(timeline.recorder.watch(options));
    },
    voters: NODES.length,
    syncMs: [0.5, 2],
    network,
  });
  const startMs = monotonicNow();
  await cluster.startAll();
  const { id } = await cluster.leader();
  await cluster.settle(NODES);
  const electedMs = monotonicNow() + AFTER_MS;
  const command = encodeCommand({ kind: "set", key: "x", value: "1" });
  await pause(AFTER_MS);
  await cluster.node(id).propose(command);
  await cluster.settle(NODES);
  await pause(BEFORE_MS * 4);
  const crashMs = monotonicNow() - BEFORE_MS;
  timeline.goesDown(id);
  await cluster.crash(id);
  const next = await cluster.leader();
  await cluster.node(next.id).propose(command);
  await cluster.settle(NODES.filter((each) => each !== id));
  await pause(AFTER_MS);
  const endMs = monotonicNow();
  await cluster.stopAll();
  const whole = { nodes: NODES, ...timeline.seen(endMs) };
  return {
    election: clipped({ ...whole, title: "An election", fromMs: startMs, toMs: electedMs }),
    failover: clipped({ ...whole, title: "A failover", fromMs: crashMs, toMs: endMs }),
  };
}

/** Collects roles, messages and marks. */
class Timeline {
  readonly recorder = new Recorder<number>({
    turned: (raft) => this.#turned(raft.options.id, raft.role, raft.term),
    sent: monotonicNow,
    arrived: (message, sentMs) =>
      this.#messages.push(traceMessageOf(message, sentMs, monotonicNow())),
  });
  readonly #ended: RoleSpan[] = [];
  readonly #present: Map<NodeId, Omit<RoleSpan, "toMs">> = new Map();
  readonly #messages: TraceMessage[] = [];
  readonly #marks: TraceMark[] = [];

  goesDown(node: NodeId): void {
    this.#marks.push({ node, ms: monotonicNow(), text: "loses power" });
    this.becomes(node, "down", 0);
  }

  #turned(node: NodeId, role: Role, term: number): void {
    const present = this.#present.get(node);
    if (present?.role === "down") return;
    if (present?.role !== role || present.term !== term) this.becomes(node, role, term);
  }

  /** Everything recorded up to `endMs`. */
  seen(endMs: number): Pick<Trace, "roles" | "messages" | "marks"> {
    const last = [...this.#present.values()].map((span) => ({ ...span, toMs: endMs }));
    const lost = [...this.recorder.inFlight].map(([message, sentMs]) =>
      traceMessageOf(message, sentMs, null),
    );
    return {
      roles: [...this.#ended, ...last],
      messages: [...this.#messages, ...lost],
      marks: this.#marks,
    };
  }

  becomes(node: NodeId, role: RoleSpan["role"], term: number): void {
    const before = this.#present.get(node);
    if (before !== undefined) this.#ended.push({ ...before, toMs: monotonicNow() });
    this.#present.set(node, { node, role, term, fromMs: monotonicNow() });
  }
}

function traceMessageOf(message: Message, sentMs: number, arrivedMs: number | null): TraceMessage {
  const { from, to, kind } = message;
  return { from, to, kind, sentMs, arrivedMs };
}

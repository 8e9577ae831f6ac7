/**
 * Clients of a simulated cluster. Each sends one request after another, mostly to the leader, and records the
 * answers in the history.
 *
 * Invariant: a write whose outcome is uncertain remains in the history without an answer.
 */

import { randomBelow, randomUnit } from "../../runtime/scheduler/random.ts";
import { NotRunningError, OutcomeUnknownError, ReadAbandonedError } from "../node/errors.ts";
import type { ReadConsistency } from "../node/node.ts";
import { currentConfiguration, type NodeId, RefusedError } from "../rules/index.ts";
import type { Cluster } from "./cluster.ts";
import { pick } from "./draws.ts";
import { type Answer, type Call, describeCall } from "./history.ts";
import type { Member } from "./member.ts";
import { encodeCommand } from "./registers.ts";
import { drawMs, pause, WaitTimeoutError, within } from "./waiting.ts";

export interface ClientOptions extends ClientLoad {
  readonly id: number;
}

/** The load that each client puts on the cluster. */
export interface ClientLoad {
  /**
   * The number of operations, not counting refused ones. A client may end with fewer if many are refused, for
   * example without a leader.
   */
  readonly operations: number;
  readonly keys: readonly string[];
  /** The fraction of operations that are reads. */
  readonly reads: number;
  /** The fraction of reads that use a lease. */
  readonly leases: number;
  /** The time after which a client gives up on an answer. */
  readonly timeoutMs: number;
  /** The maximum time between two operations. */
  readonly idleMs: number;
  /** True to ask random nodes instead of preferring the leader. */
  readonly anyNode?: boolean;
}

/** The number of operations of a client, by outcome. */
export interface ClientReport {
  answered: number;
  unknown: number;
  refused: number;
}

const ATTEMPTS_PER_OPERATION = 4;

/** Runs a client until it has performed its operations. */
export async function runClient(cluster: Cluster, options: ClientOptions): Promise<ClientReport> {
  const report: ClientReport = { answered: 0, unknown: 0, refused: 0 };
  const known: Known = { values: new Map(), node: null };
  const maxAttempts = ATTEMPTS_PER_OPERATION * options.operations;
  const isDone = () => report.answered + report.unknown >= options.operations;
  for (let n = 0; n < maxAttempts && !isDone(); n++) {
    await pause(drawMs(0, options.idleMs));
    const key = pick(options.keys);
    const value = `${options.id}.${n}`;
    const call = drawCall(options.reads, key, value, known.values.get(key) ?? null);
    const node = options.anyNode
      ? drawNode(cluster.up().filter(hasJoined))
      : chooseNode(cluster, call, known);
    const result = await perform(cluster, options, node, call);
    report[result.outcome]++;
    // There may be no leader, so an immediate retry would probably be refused too.
    if (result.outcome === "refused") await pause(drawMs(0, 4 * options.idleMs));
    if (result.outcome !== "answered") continue;
    if (call.kind !== "get") continue;
    known.node = node;
    known.values.set(key, result.answer as string | null);
  }
  return report;
}

/** The knowledge of a client: the last value it read from each register, and the node that answered its last read. */
interface Known {
  readonly values: Map<string, string | null>;
  node: NodeId | null;
}

function drawCall(reads: number, key: string, value: string, expected: string | null): Call {
  if (randomUnit() < reads) return { kind: "get", key };
  const isSet = randomBelow(2) === 0;
  return isSet ? { kind: "set", key, value } : { kind: "swap", key, expected, value };
}

type Result =
  | { readonly outcome: "answered"; readonly answer: Answer }
  | { readonly outcome: "unknown" | "refused" };

async function perform(
  cluster: Cluster,
  options: ClientOptions,
  node: NodeId | null,
  call: Call,
): Promise<Result> {
  if (node === null) return { outcome: "refused" };
  const number = cluster.history.call(options.id, call);
  const client = `client ${options.id}`;
  cluster.log(`${client} asks node ${node} to ${describeCall(call)}`);
  try {
    const answer = await within(options.timeoutMs, (signal) =>
      ask(cluster, options.leases, node, call, signal),
    );
    cluster.history.answered(number, answer);
    cluster.log(`${client} receives the answer ${JSON.stringify(answer)}`);
    return { outcome: "answered", answer };
  } catch (error) {
    const outcome = outcomeOf(error);
    cluster.log(`${client} receives no answer: ${(error as Error).message}`);
    if (outcome === "refused" || call.kind === "get") cluster.history.dropped(number);
    return { outcome };
  }
}

/** Chooses the leader, the node that answered the last read (for reads only), or sometimes any running node. */
function chooseNode(cluster: Cluster, call: Call, known: Known): NodeId | null {
  const up = cluster.up();
  if (up.length === 0) return null;
  const dice = randomUnit();
  const isUp = up.some(({ id }) => id === known.node);
  if (call.kind === "get" && dice < 0.6 && isUp) return known.node;
  const leader = cluster.leaderNow();
  if (leader !== null && dice < 0.9) return leader;
  return drawNode(up);
}

/** A spare that was never added would only keep its clients waiting. */
function hasJoined({ raft }: Member): boolean {
  return raft !== null && currentConfiguration(raft).voters.length > 0;
}

function drawNode(up: readonly Member[]): NodeId | null {
  return up.length === 0 ? null : pick(up).id;
}

function ask(
  cluster: Cluster,
  leases: number,
  id: NodeId,
  call: Call,
  signal: AbortSignal,
): Promise<Answer> {
  const node = cluster.node(id);
  if (call.kind !== "get") return node.propose(encodeCommand(call), signal);
  const { machine } = cluster.member(id).life as NonNullable<Member["life"]>;
  const consistency: ReadConsistency = randomUnit() < leases ? "lease" : "quorum";
  return node.read(() => machine.registers.get(call.key), consistency, signal);
}

/** Rethrows errors that a client should never receive. */
function outcomeOf(error: unknown): "unknown" | "refused" {
  if (error instanceof OutcomeUnknownError || error instanceof WaitTimeoutError) return "unknown";
  if (
    error instanceof RefusedError ||
    error instanceof NotRunningError ||
    error instanceof ReadAbandonedError
  )
    return "refused";
  throw error;
}

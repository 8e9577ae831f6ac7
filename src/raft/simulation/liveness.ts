/**
 * The checks that a healthy majority makes progress, whatever state the other nodes are in. TigerBeetle calls this the
 * liveness mode of its simulator.
 *
 * Invariants:
 * - A leader answers a command within COMMIT_TIMEOUTS election timeouts, also after a leadership transfer.
 * - Every request to a node of the majority ends within REQUEST_TIMEOUTS, with or without success.
 * - Both limits count from the moment at which a node last caught up on older entries. That work is finite, but takes
 *   as long as the log, the windows and the links dictate.
 */

import { spawn } from "../../runtime/goroutines/goroutine.ts";
import { ReadAbandonedError } from "../node/errors.ts";
import type { RaftNode } from "../node/node.ts";
import { lastIndex, type NodeId, type Raft } from "../rules/index.ts";
import type { Cluster } from "./cluster.ts";
import { pick } from "./draws.ts";
import { drawChanges, isExpected } from "./fault-injection.ts";
import { encodeCommand, type RegisterAnswer } from "./registers.ts";
import { pause, WaitTimeoutError } from "./waiting.ts";

const COMMIT_TIMEOUTS = 60;
const REQUEST_TIMEOUTS = 250;

/** The command of the recovery. Unlike those of the clients, it may be committed many times. */
export const lastCommand: Uint8Array = encodeCommand({ kind: "set", key: "last", value: "one" });

type Request = (node: RaftNode<RegisterAnswer>) => Promise<unknown>;

/** @throws {WaitTimeoutError} if the cluster commits nothing, or a request does not end. */
export async function checkLiveness(cluster: Cluster, majority: readonly NodeId[]): Promise<void> {
  const open = new Set<{ readonly what: string }>();
  const askAll = (name: string, request: Request) => {
    for (const id of majority) {
      const call = { what: `${name} on node ${id}` };
      cluster.log(`${call.what} begins`);
      open.add(call);
      ask(cluster, id, request, () => open.delete(call));
    }
  };
  const untilEnded = () =>
    waitFor(cluster, REQUEST_TIMEOUTS, () =>
      open.size === 0 ? null : `no end of ${Array.from(open, ({ what }) => what).join(", ")}`,
    );
  for (const target of [pick(cluster.members).id, null]) {
    askAll("propose", (node) => node.propose(lastCommand));
    askAll("read", (node) => node.read(() => null, pick(["quorum", "lease"])));
    await untilCommitted(cluster);
    askAll(`transferLeadership(${target})`, (node) => node.transferLeadership(target));
    await untilEnded();
  }
  await untilCommitted(cluster);
  // The change comes last, since the healthy nodes may be no majority of its voters.
  const changes = drawChanges(cluster);
  askAll(`changeMembership(${JSON.stringify(changes)})`, (node) =>
    cluster.changeMembership(node, changes),
  );
  await untilEnded();
}

/** Proposes a command to each leader, which may be outside the majority, until one answers. */
function untilCommitted(cluster: Cluster): Promise<void> {
  const asked = new Set<NodeId>();
  let isAnswered = false;
  const propose: Request = async (node) => {
    await node.propose(lastCommand);
    isAnswered = true;
  };
  return waitFor(cluster, COMMIT_TIMEOUTS, () => {
    if (isAnswered) return null;
    const leader = cluster.leaderNow();
    if (leader !== null && !asked.has(leader)) {
      asked.add(leader);
      ask(cluster, leader, propose, () => asked.delete(leader));
    }
    return "no command was committed and answered";
  });
}

/** Starts a request without a deadline, unless the node is down. An unexpected error ends the simulation. */
function ask(cluster: Cluster, id: NodeId, request: Request, ended: () => void): void {
  spawn(async () => {
    try {
      if (cluster.member(id).life !== null) await request(cluster.node(id));
    } catch (error) {
      if (!isExpected(error) && !(error instanceof ReadAbandonedError)) throw error;
    }
    ended();
  }, []);
}

/** Waits until `lacking` returns null instead of a description of the event that has not happened yet. */
async function waitFor(
  cluster: Cluster,
  timeouts: number,
  lacking: () => string | null,
): Promise<void> {
  const rafts = () => cluster.members.flatMap(({ raft }) => raft ?? []);
  const { electionTimeoutMs } = (rafts()[0] as Raft).options;
  const oldIndex = Math.max(...rafts().map(({ log }) => lastIndex(log)));
  const positions = new Set<string>();
  for (let waited = 0, what = lacking(); what !== null; what = lacking()) {
    if (waited++ === timeouts)
      throw new WaitTimeoutError(timeouts * electionTimeoutMs, `under lasting faults, ${what}`);
    await pause(electionTimeoutMs);
    // Only a new position counts, so that a transfer which starts over for ever does not pass as progress.
    const before = positions.size;
    for (const { options, durability, installing } of rafts())
      positions.add(
        `${options.id} ${Math.min(durability.stableIndex, oldIndex)} ${installing?.offset}`,
      );
    if (before > 0 && positions.size > before) waited = 0;
  }
}

/**
 * Leadership transfer (thesis 3.10): the leader stops accepting proposals, brings the target's log up to
 * date, and tells it to start an election at once, which the other nodes do not ignore.
 *
 * Invariants:
 * - During a transfer nothing is appended to the log, so the target can catch up.
 * - After an election timeout the leader aborts the transfer and accepts proposals again, since the target
 *   may be down.
 * - Once it has sent TimeoutNow, the leader relies on no lease for the rest of its term, because that message
 *   may take effect at any later time (6.4.1).
 */

import {
  ConfigurationError,
  NoSuccessorError,
  NotLeaderError,
  TransferInProgressError,
} from "../errors.ts";
import { isVoter, type NodeId } from "../membership/configuration.ts";
import { isPromotable } from "../membership/members.ts";
import type { TimeoutNow } from "../messages.ts";
import { send } from "../outbox.ts";
import { currentConfiguration, observeTime, type Raft } from "../raft.ts";
import { settleConfiguration } from "../replication/commit.ts";
import { lastIndex } from "../replication/log.ts";
import { startElection } from "./election.ts";
import { isLive } from "./liveness.ts";

/**
 * Starts a transfer of leadership to the voter `to`, or, if null, to the live voter with the most complete
 * log. Returns the id of the target. The transfer has succeeded once this node follows the target. It has
 * failed if `raft.transfer` is null while this node is still the leader.
 *
 * @throws {NotLeaderError} if this node is not the leader.
 * @throws {TransferInProgressError} if a transfer to another node is in progress.
 * @throws {ConfigurationError} if `to` is this node or not a voter.
 * @throws {NoSuccessorError} if no other voter is alive.
 */
export function transferLeadership(raft: Raft, to: NodeId | null, nowMs: number): NodeId {
  const { id } = raft.options;
  if (raft.role !== "leader") throw new NotLeaderError(id, raft.role, raft.leader);
  const target = to ?? raft.transfer?.target ?? successorOf(raft);
  if (raft.transfer !== null && raft.transfer.target !== target)
    throw new TransferInProgressError(raft.transfer.target);
  if (target === id || !isVoter(currentConfiguration(raft), target))
    throw new ConfigurationError(
      `node ${target} ${target === id ? "is already the leader" : "is not a voter"}`,
    );
  observeTime(raft, nowMs);
  if (raft.transfer !== null) return target;
  raft.transfer = { target, sinceMs: raft.nowMs };
  handOver(raft);
  return target;
}

function successorOf(raft: Raft): NodeId {
  const { id } = raft.options;
  const [first, ...others] = currentConfiguration(raft).voters.filter(
    (node) => node !== id && isLive(raft, node),
  );
  if (first === undefined) throw new NoSuccessorError(`no voter except node ${id} is alive`);
  return others.reduce(
    (best, node) => (raft.matchOf(node) > raft.matchOf(best) ? node : best),
    first,
  );
}

/** Sends TimeoutNow if the target has the leader's complete log. */
export function handOver(raft: Raft): void {
  const target = raft.transfer?.target;
  if (target === undefined || raft.matchOf(target) < lastIndex(raft.log)) return;
  raft.leaseGivenUp = true;
  send(raft, { kind: "timeoutNow", from: raft.options.id, to: target, term: raft.term });
}

/** Aborts a transfer that has taken an election timeout. */
export function expireTransfer(raft: Raft): void {
  const { transfer } = raft;
  if (transfer === null || raft.nowMs - transfer.sinceMs < raft.options.electionTimeoutMs) return;
  raft.transfer = null;
  settleConfiguration(raft);
}

/** Starts an election without a pre-vote, since the leader has asked for it (thesis 3.10). */
export function receiveTimeoutNow(raft: Raft, message: TimeoutNow): void {
  if (raft.role !== "follower" || raft.leader !== message.from || !isPromotable(raft)) return;
  startElection(raft, "transfer");
}

/**
 * Nodes that answer but do not advance, as with a hung disk. A reply to a heartbeat does not wait for the disk, so
 * check-quorum takes such a node for healthy. The paper has no rule for this, since its nodes fail only by stopping.
 *
 * Suppose that the disk of leader A hangs, and that A reaches B but not C. It cannot commit, and
 * its heartbeats keep B from electing anyone else (thesis 4.2.3). If C is alive, A should make way;
 * if C is down, A should wait for its disk. Only B can tell which. So A starts a *roll call*, by
 * sending pre-votes although it leads. Each follower that gets one sends pre-votes too. Once it has
 * heard from a majority without A, it enters the next term, which deposes A.
 *
 * Invariants:
 * - A node stalls only while it lacks entries of the leader's log. Each entry or chunk that it stores ends the stall.
 * - A slow disk looks like a hung one, so a leader gives up its place only to a majority that is alive without it.
 * - A roll call casts no vote and ends no lease, so safety does not depend on it.
 */

import { askForPreVotes, hasRecentLeader, isHeard } from "./election/election.ts";
import { isVoter, type NodeId } from "./membership/configuration.ts";
import type { PreVote } from "./messages.ts";
import { currentConfiguration, type Raft } from "./raft.ts";
import { lastIndex } from "./replication/log.ts";
import { becomeFollower } from "./roles.ts";

/** The number of election timeouts without a response after which a node counts as down rather than stalled. */
export const MAX_SILENT_TIMEOUTS = 5;

/** The number of election timeouts for which a leader may hold up the others. */
const MAX_BLOCKING_TIMEOUTS = 20;

/** Restarts the clock of each node that has nothing to store, or is down. The leader calls it with each heartbeat. */
export function excuseIdle(raft: Raft): void {
  const { nowMs, options } = raft;
  const last = lastIndex(raft.log);
  if (raft.durability.stableIndex >= last) raft.advancedMs = nowMs;
  for (const follower of raft.progress.values()) {
    const isDown = nowMs - follower.heardMs >= MAX_SILENT_TIMEOUTS * options.electionTimeoutMs;
    if (isDown || follower.matchIndex >= last) follower.advancedMs = nowMs;
  }
}

/** Reports whether a follower, or the leader itself, has stalled for this many election timeouts. */
export function hasStalled(raft: Raft, node: NodeId, timeouts: number): boolean {
  const tracked = node === raft.options.id ? raft : raft.progress.get(node);
  if (tracked === undefined || raft.matchOf(node) >= lastIndex(raft.log)) return false;
  return raft.nowMs - tracked.advancedMs >= timeouts * raft.options.electionTimeoutMs;
}

/** Reports whether the leader hears from a majority of which none has stalled for this many election timeouts. */
export function canCommit(raft: Raft, timeouts: number): boolean {
  return isQuorum(raft, (node) => isHeard(raft, node) && !hasStalled(raft, node, timeouts));
}

/** Reports whether a follower waits for a chunk from the leader's disk, so that a stall is not its own fault. */
export function awaitsChunk(raft: Raft, node: NodeId): boolean {
  return raft.progress.get(node)?.sending?.readingOffset != null;
}

/** Makes way for the other voters if the leader has long been unable to answer commands. */
export function makeWayIfBlocked(raft: Raft): void {
  if (canCommit(raft, MAX_BLOCKING_TIMEOUTS) && !isRestoreOverdue(raft)) return;
  const mayBeHealthy = (node: NodeId) =>
    node !== raft.options.id &&
    (!hasStalled(raft, node, MAX_BLOCKING_TIMEOUTS) || awaitsChunk(raft, node));
  if (isQuorum(raft, (node) => mayBeHealthy(node) && isHeard(raft, node)))
    becomeFollower(raft, raft.term, null);
  else if (isQuorum(raft, mayBeHealthy)) askForPreVotes(raft, mayBeHealthy);
}

/** Notes a pre-vote, or the reply to one, as a sign that its sender is alive and would accept a new leader. */
export function noteCaller(raft: Raft, node: NodeId): void {
  if (isVoter(currentConfiguration(raft), node)) raft.callersMs.set(node, raft.nowMs);
}

/** Reports whether a pre-vote comes from the working leader, and is not left over from its election. */
export function isRollCall(raft: Raft, { from, term }: PreVote): boolean {
  return from === raft.leader && term > raft.term && hasRecentLeader(raft);
}

/** Handles the leader's roll call on a follower. */
export function joinRollCall(raft: Raft): void {
  const { options, callersMs, leader } = raft;
  const sinceMs = raft.nowMs - MAX_SILENT_TIMEOUTS * options.electionTimeoutMs;
  const isPresent = (node: NodeId) =>
    node === options.id || (node !== leader && (callersMs.get(node) ?? sinceMs) > sinceMs);
  if (isQuorum(raft, isPresent)) becomeFollower(raft, raft.term + 1, null);
  else askForPreVotes(raft);
}

/** Reports whether the voters that pass `test` are a majority. */
export function isQuorum(raft: Raft, test: (voter: NodeId) => boolean): boolean {
  return raft.decisions.electionTally(currentConfiguration(raft), test) === "won";
}

function isRestoreOverdue({ appliedIndex, snapshot, installedMs, nowMs, options }: Raft): boolean {
  const isRestoring = appliedIndex < (snapshot?.index ?? 0);
  return isRestoring && nowMs - installedMs >= MAX_BLOCKING_TIMEOUTS * options.electionTimeoutMs;
}

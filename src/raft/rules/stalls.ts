/**
 * Nodes that answer but do not advance, as with a hung disk. A reply to a heartbeat does not wait for the disk, so
 * check-quorum takes such a node for healthy. The paper has no rule for this, since its nodes fail only by stopping.
 *
 * Invariants:
 * - A node stalls only while it lacks entries of the leader's log. Each entry or chunk that it stores ends the stall.
 * - A slow disk looks like a hung one, so a leader gives up its place only if the others might do better without it.
 */

import { isHeard } from "./election/election.ts";
import type { NodeId } from "./membership/configuration.ts";
import { currentConfiguration, type Raft } from "./raft.ts";
import { lastIndex } from "./replication/log.ts";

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

/**
 * Reports whether the leader has long been unable to answer commands, although the other voters might be able to.
 * Its heartbeats keep those that it reaches from electing anyone else (thesis 4.2.3).
 */
export function blocksOthers(raft: Raft): boolean {
  if (canCommit(raft, MAX_BLOCKING_TIMEOUTS) && !isRestoreOverdue(raft)) return false;
  // A follower is not at fault while it waits for a chunk from the leader's disk.
  const isAtFault = (node: NodeId) =>
    hasStalled(raft, node, MAX_BLOCKING_TIMEOUTS) &&
    raft.progress.get(node)?.sending?.readingOffset == null;
  return isQuorum(raft, (node) => node !== raft.options.id && !isAtFault(node));
}

/** Reports whether the voters that pass `test` are a majority. */
export function isQuorum(raft: Raft, test: (voter: NodeId) => boolean): boolean {
  return raft.decisions.electionTally(currentConfiguration(raft), test) === "won";
}

function isRestoreOverdue({ appliedIndex, snapshot, installedMs, nowMs, options }: Raft): boolean {
  const isRestoring = appliedIndex < (snapshot?.index ?? 0);
  return isRestoring && nowMs - installedMs >= MAX_BLOCKING_TIMEOUTS * options.electionTimeoutMs;
}

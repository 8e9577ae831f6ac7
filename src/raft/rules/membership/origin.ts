/**
 * The origin: a random name that keeps the nodes of two foundings apart. Log matching cannot, since their logs may agree in
 * every index and term. Leaders announce the name in the log (announcement.ts). Leaders and candidates also put it on their
 * requests, and a node drops a *foreign* request before it looks at the term.
 *
 * Two different names do not always prove two foundings, so a name shows how it was made:
 *
 * - "1+5c01a9e3" is a *founding name*, made in term 1 by a leader with an empty log. A cluster commits at most one. But a
 *   leader may fail before it commits its name, and the next one then makes another.
 * - "5c01a9e3" is a *plain name*, made by a leader that found a log without a name, or by any leader of 0.18.0. It may
 *   replace an earlier name of the same cluster, because the snapshots of 0.17.0 drop the origin.
 *
 * Invariant: a foreign request changes neither the log nor the term, and gets no reply. For the nodes that it stops, see
 * strays.ts.
 */

import type { Message } from "../messages.ts";
import { currentConfiguration, type Raft, type Stranger } from "../raft.ts";
import { lastIndex } from "../replication/log.ts";
import { inForce, isVoter, type NodeId, votersOf } from "./configuration.ts";

/** Returns a name for the cluster of a new leader that knows none. */
export function newOrigin({ options, log, term }: Raft): string {
  const random = options.reader.toString(16).padStart(8, "0");
  return lastIndex(log) === 0 ? `${term}+${random}` : random;
}

/** Returns the term of a founding name, or null for a plain name or none. */
export function foundingTermOf(origin: string | null | undefined): number | null {
  return origin?.includes("+") ? Number.parseInt(origin, 10) : null;
}

// ------------------------------------------------------------------------------ foreign requests

/** Reports whether the message comes from another founding than this node's log. */
export function isForeign(raft: Raft, message: Message): boolean {
  const { origin } = message;
  if (origin === raft.origin) return false;
  const isOther = origin !== undefined && isOtherOrigin(raft, origin, message.from);
  return (isOther || isRivalOfLoneFounder(raft, message)) && raft.decisions.refusesOtherOrigins();
}

/** Judges a name that differs from this node's. */
function isOtherOrigin(raft: Raft, origin: string, sender: NodeId): boolean {
  const [ours, theirs] = [foundingTermOf(raft.origin), foundingTermOf(origin)];
  // A plain name may be a new one for this node's cluster, so the node believes the voters that it knows.
  if (theirs === null) return ours !== null && isFinal(raft) && !countsAsVoter(raft, sender);
  // A term has only one leader, so a cluster makes only one name in it.
  return ours === theirs || isFinal(raft);
}

/** Reports whether no founding name can replace this node's origin any more. */
function isFinal(raft: Raft): boolean {
  const { origin, originIndex, commitIndex, history, isVolatile, options } = raft;
  if (origin === null) return false;
  // After a restart the commit index is low. But a leader changes the members only once its announcement is committed.
  if (originIndex <= Math.max(commitIndex, inForce(history).index)) return true;
  // Another attempt at the founding would need this node's vote (election/founding.ts).
  return !isVolatile && foundingTermOf(origin) !== null && countsAsVoter(raft, options.id);
}

/**
 * Reports whether another node claims to lead, although this one has always been the only voter and has voted for itself.
 * That proof needs no names, so it also works beside the nodes and logs of earlier releases.
 */
function isRivalOfLoneFounder(raft: Raft, message: Message): boolean {
  const { kind, term } = message;
  const leads = kind === "append" || kind === "heartbeat" || kind === "snapshotChunk";
  if (!leads || raft.votedFor !== raft.options.id || term < raft.term) return false;
  return isOnlyVoter(raft) && !hasChangedMembers(raft);
}

// -------------------------------------------------------------------------- claims and strangers

/**
 * Reports whether a request to `node` should say that it is a voter. A second founding takes all founders, so the data
 * outlasts it only in a cluster that has gained members. A cluster that never has makes no such claim.
 */
export function claimsAsVoter(raft: Raft, node: NodeId): boolean {
  return hasChangedMembers(raft) && countsAsVoter(raft, node);
}

/** The number of election timeouts for which a foreign leader must call to be named, and be silent to be forgotten. */
const STRANGER_TIMEOUTS = 3;

export function noteStranger(raft: Raft, node: NodeId): void {
  const { nowMs } = raft;
  raft.stranger = { node, firstMs: recentStranger(raft)?.firstMs ?? nowMs, lastMs: nowMs };
}

function recentStranger({ stranger, nowMs, options }: Raft): Stranger | null {
  const sinceMs = nowMs - STRANGER_TIMEOUTS * options.electionTimeoutMs;
  return stranger !== null && stranger.lastMs > sinceMs ? stranger : null;
}

/** Names a foreign leader that keeps calling. Returns "" if there is none. */
export function describeStranger(raft: Raft): string {
  const stranger = recentStranger(raft);
  const { id, electionTimeoutMs } = raft.options;
  // The leader of a failed founding is foreign too, until check-quorum deposes it.
  if (
    stranger === null ||
    stranger.lastMs - stranger.firstMs < STRANGER_TIMEOUTS * electionTimeoutMs
  )
    return "";
  return (
    `node ${id} ignores node ${stranger.node}, which leads a cluster of another origin; ` +
    "check the addresses, and empty the directories of the cluster that was founded by mistake"
  );
}

export function countsAsVoter(raft: Raft, node: NodeId): boolean {
  return isVoter(currentConfiguration(raft), node);
}

export function isOnlyVoter(raft: Raft): boolean {
  return votersOf(currentConfiguration(raft)).length === 1 && countsAsVoter(raft, raft.options.id);
}

export function hasChangedMembers({ history }: Raft): boolean {
  return inForce(history).index > 0;
}

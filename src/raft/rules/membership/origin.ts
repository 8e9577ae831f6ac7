/**
 * The origin: a random name that keeps the nodes of two foundings apart. Log matching cannot, since their logs may agree in
 * every index and term. Leaders announce the name in the log (announcement.ts). Leaders and candidates also put it on their
 * requests, and a node drops a *foreign* request before it looks at the term.
 *
 * Two different names do not always prove two foundings, so a name shows how it was made:
 *
 * - "1+mxk3f9a2.a9e3" is a *founding name*, made in term 1 by a leader with an empty log. The plus is followed by the date, in
 *   milliseconds and base 36. A cluster commits at most one such name. But a leader may fail before it commits its name, and
 *   the next one then makes another.
 * - "5c01a9e3" is a *plain name*, made by a leader that found a log without a name, or by any leader of 0.18.0. It may
 *   replace an earlier name of the same cluster, because the snapshots of 0.17.0 drop the origin. While a node's log shows
 *   that this may have happened, its requests say "5c01a9e3?".
 *
 * Invariant: a foreign request changes neither the log nor the term, and gets no reply. For the nodes that it stops, see
 * strays.ts.
 */

import type { Message, SnapshotDescription } from "../messages.ts";
import { currentConfiguration, type Raft, type Stranger } from "../raft.ts";
import { lastIndex } from "../replication/log.ts";
import { inForce, isVoter, type NodeId, votersOf } from "./configuration.ts";

/** Returns a name for the cluster of a new leader that knows none. */
export function newOrigin({ options, log, term, wallTime }: Raft): string {
  const random = options.reader.toString(16).padStart(8, "0");
  if (lastIndex(log) > 0) return random;
  return `${term}+${Math.floor(wallTime()).toString(36)}.${random.slice(-4)}`;
}

/** Returns the term of a founding name, or null for a plain name or none. */
function foundingTermOf(origin: string | null): number | null {
  return origin?.includes("+") ? Number.parseInt(origin, 10) : null;
}

/** Returns the date of a founding name, or null for a plain name or none. */
export function foundingDateOf(origin: string | null | undefined): number | null {
  const date = origin?.split("+")[1];
  return date === undefined ? null : Number.parseInt(date, 36);
}

/** Adopts the name that the entry at `index` announces. */
export function noteOrigin(raft: Raft, origin: string, index: number): void {
  if (origin === raft.origin) return;
  const followsNameOrSnapshot = raft.originIndex > 0;
  raft.renaming = followsNameOrSnapshot && foundingTermOf(origin) === null ? `${origin}?` : null;
  raft.origin = origin;
  raft.originIndex = index;
}

/** Adopts the origin of a snapshot, or forgets the origin if it has none. */
export function adoptOriginOf(raft: Raft, snapshot: SnapshotDescription | null): void {
  raft.origin = snapshot?.origin ?? null;
  raft.originIndex = snapshot?.index ?? 0;
  raft.renaming = null;
}

/** Returns the origin as this node's requests name it. */
export function shownOrigin({ origin, renaming, snapshot }: Raft): string | undefined {
  return renaming !== null && snapshot?.origin !== origin ? renaming : (origin ?? undefined);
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
  if (ours === null && theirs === null) return false;
  // This may be a new name for this node's cluster, so the node believes the voters that it knows.
  if (origin.endsWith("?") && countsAsVoter(raft, sender)) return false;
  // A term has only one leader, so a cluster makes only one name in it.
  return ours === theirs || isFinal(raft);
}

/** Reports whether this node's origin can no longer pass for that of a failed attempt at the founding. */
function isFinal(raft: Raft): boolean {
  const { origin, originIndex, commitIndex, history, isVolatile, options, log } = raft;
  if (origin === null) return false;
  // After a restart the commit index is low. But a leader changes the members only once its announcement is committed.
  if (originIndex <= Math.max(commitIndex, inForce(history).index)) return true;
  if (isVolatile || raft.renaming !== null) return false;
  // Another attempt would need a voter's consent (election/founding.ts). A learner cannot tell, so it keeps any data.
  return countsAsVoter(raft, options.id) || lastIndex(log) > originIndex;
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
    "check the addresses and the volumes; either side may have the real data, so back up both before you empty a directory"
  );
}

export function countsAsVoter(raft: Raft, node: NodeId): boolean {
  return isVoter(currentConfiguration(raft), node);
}

function isOnlyVoter(raft: Raft): boolean {
  return votersOf(currentConfiguration(raft)).length === 1 && countsAsVoter(raft, raft.options.id);
}

function hasChangedMembers({ history }: Raft): boolean {
  return inForce(history).index > 0;
}

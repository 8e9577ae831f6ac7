/**
 * Linearizable reads without log entries (Raft paper 8, thesis 6.4). Either a heartbeat round confirms the read index,
 * or a lease does (6.4.1). All waiting reads share one round.
 *
 * Invariants:
 * - The read index is the leader's commit index at some time after the read arrived, in a term in which the
 *   leader has committed an entry of its own.
 * - A read becomes ready only if the leader was still leader after the read arrived: a majority has answered
 *   a later round, or the lease holds.
 * - Each read ends up in readyReads or abandonedReads, once. The exception is a read forwarded to the leader,
 *   if a message is lost: the node needs a timeout and calls `forgetRead`.
 */

import { mustBeInteger } from "../../../runtime/errors/arguments.ts";
import { LimitError, RangeOfStateError } from "../errors.ts";
import type { ReadReply, ReadRequest } from "../messages.ts";
import { currentConfiguration, observeTime, type Raft, send, type WaitingRead } from "../raft.ts";
import { hasCommittedInTerm } from "../replication/commit.ts";
import { lastConfirmedRound, sendHeartbeats } from "../replication/heartbeat.ts";
import type { Progress } from "../replication/progress.ts";
import { notLeader } from "./not-leader.ts";

/**
 * Requests a read, on the leader or on a follower that knows the leader. `id` is chosen by the node and must
 * differ from those of all waiting reads.
 *
 * @throws {NotLeaderError} if no leader is known.
 * @throws {LimitError} if too many reads are waiting.
 * @throws {RangeOfStateError} if `id` is not an integer or was already forwarded.
 */
export function requestRead(raft: Raft, id: number, nowMs: number): void {
  const { options } = raft;
  if (!Number.isSafeInteger(id)) throw new RangeOfStateError(mustBeInteger("the read id", id));
  if (raft.leader === null) throw notLeader(raft);
  const waiting = raft.waitingReads.length + raft.forwardedReads.size;
  if (waiting >= options.maxWaitingReads)
    throw new LimitError("waiting reads", waiting + 1, options.maxWaitingReads);
  if (raft.forwardedReads.has(id)) throw new RangeOfStateError(`read ${id} is already waiting`);
  observeTime(raft, nowMs);
  if (raft.role === "leader") {
    raft.waitingReads.push({ from: null, reader: options.reader, id });
    return;
  }
  raft.forwardedReads.add(id);
  send(raft, {
    kind: "readRequest",
    from: options.id,
    to: raft.leader,
    term: raft.term,
    reader: options.reader,
    id,
  });
}

/**
 * Requests a lease read. It is ready at once, without a message, if this node is the leader and its lease
 * holds at `nowMs`. This is safe only if no clock drifts more than `clockDriftBound` allows. Otherwise the
 * same as `requestRead`.
 */
export function requestLeaseRead(raft: Raft, id: number, nowMs: number): void {
  observeTime(raft, nowMs);
  if (raft.role === "leader" && nowMs >= raft.nowMs && holdsLease(raft))
    raft.readyReads.push({ id, readIndex: raft.commitIndex });
  else requestRead(raft, id, nowMs);
}

/**
 * Reports whether this node holds a lease: no other node can have become leader by now, provided that the
 * clocks stay within `clockDriftBound` (6.4.1).
 */
export function holdsLease(raft: Raft): boolean {
  if (raft.role !== "leader" || raft.leaseGivenUp || !hasCommittedInTerm(raft)) return false;
  const { id, electionTimeoutMs, clockDriftBound } = raft.options;
  const agreedSentMs = raft.decisions.agreedValue(currentConfiguration(raft), (node) =>
    node === id ? raft.nowMs : promisedSinceMs(raft.progress.get(node)),
  );
  return raft.nowMs < raft.decisions.leaseEndMs(agreedSentMs, electionTimeoutMs, clockDriftBound);
}

/**
 * Returns the time from which the follower's promise to elect no other leader counts. A follower that has not
 * acknowledged an entry promises nothing: heartbeat replies do not wait for its disk, so that may still be empty, and
 * after a restart the node would vote at once.
 */
function promisedSinceMs(follower: Progress | undefined): number {
  if (follower === undefined || follower.matchIndex === 0) return Number.NEGATIVE_INFINITY;
  return follower.answeredSentMs;
}

/**
 * Assigns the read index to the waiting reads and starts a heartbeat round for them. If a round is in
 * progress, they wait for the next one.
 */
export function startReadRound(raft: Raft): void {
  if (raft.waitingReads.length === 0 || raft.readRounds.length > 0) return;
  if (!hasCommittedInTerm(raft)) return;
  const reads = raft.waitingReads;
  raft.waitingReads = [];
  raft.readRounds.push({ readIndex: raft.commitIndex, reads, round: sendHeartbeats(raft) });
  confirmReads(raft);
}

/** Marks the reads as ready whose round a majority has answered. */
export function confirmReads(raft: Raft): void {
  if (raft.readRounds.length === 0) return;
  const confirmed = lastConfirmedRound(raft);
  let next = raft.readRounds[0];
  while (next !== undefined && next.round <= confirmed) {
    for (const read of next.reads) ready(raft, read, next.readIndex);
    raft.readRounds.shift();
    next = raft.readRounds[0];
  }
}

/** Forgets a read that was forwarded to the leader, after the node has given up on it. */
export function forgetRead(raft: Raft, id: number): void {
  raft.forwardedReads.delete(id);
}

/**
 * Handles a follower's request for a read index. Dropped if too many reads are waiting; the follower will ask
 * again.
 */
export function receiveReadRequest(raft: Raft, message: ReadRequest): void {
  if (raft.role !== "leader") return;
  if (raft.waitingReads.length >= raft.options.maxWaitingReads) return;
  raft.waitingReads.push({ from: message.from, reader: message.reader, id: message.id });
}

export function receiveReadReply(raft: Raft, message: ReadReply): void {
  if (message.reader !== raft.options.reader || message.from !== raft.leader) return;
  if (!raft.forwardedReads.delete(message.id)) return;
  raft.readyReads.push({ id: message.id, readIndex: message.readIndex });
}

function ready(raft: Raft, { from, reader, id }: WaitingRead, readIndex: number): void {
  if (from === null) {
    raft.readyReads.push({ id, readIndex });
    return;
  }
  const { id: self } = raft.options;
  send(raft, { kind: "readReply", from: self, to: from, term: raft.term, reader, id, readIndex });
}

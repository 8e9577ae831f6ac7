/**
 * InstallSnapshot (Raft paper 7, figure 13): the leader sends its latest snapshot, in chunks, to a follower
 * that needs purged entries. The data is in storage; the rules request it chunk by chunk.
 *
 * Invariants of the leader:
 * - For each follower, one chunk is read at a time, and a window of chunks is in flight.
 * - All chunks are of the same snapshot. The leader puts off newer ones (see compaction.ts); if storage has one
 *   anyway, the transfer starts over.
 *
 * Invariants of the follower:
 * - It takes chunks in order, and only from one leader in one term, since another leader's snapshot may
 *   differ in its bytes.
 * - A snapshot of entries that it has already committed, or whose last entry matches its log, changes nothing
 *   but the commit index (figure 13, step 6).
 * - The state machine is restored only once the snapshot is durable, and gets no later entries before that.
 */

import { replaceDurability } from "../durability.ts";
import { MessageError, RangeOfStateError } from "../errors.ts";
import type { NodeId } from "../membership/configuration.ts";
import { followerOf } from "../membership/members.ts";
import type { ChunkAccepted, SnapshotChunk, SnapshotDescription } from "../messages.ts";
import { send } from "../outbox.ts";
import { type Installing, observeTime, type Raft } from "../raft.ts";
import { commitTo } from "../replication/commit.ts";
import { resetLog, termAt } from "../replication/log.ts";
import {
  becomeProbe,
  becomeSnapshot,
  type Progress,
  type Sending,
} from "../replication/progress.ts";
import { hearLeader } from "../roles.ts";
import { countKeptLog } from "./compaction.ts";

// ---------------------------------------------------------------------------------------- the leader

/** A chunk of the snapshot in storage. */
export interface Chunk {
  readonly snapshot: SnapshotDescription;
  readonly offset: number;
  readonly data: Uint8Array;
  readonly done: boolean;
}

/** Starts sending the snapshot to a follower that needs purged entries. */
export function beginSnapshot(raft: Raft, follower: Progress): void {
  becomeSnapshot(follower, raft.nowMs);
  readNext(raft, follower, follower.sending as Sending);
}

/**
 * Takes the chunk that a ChunkRequest asked for, and sends it to the follower. Does nothing if it is no
 * longer needed.
 *
 * @throws {RangeOfStateError} if the chunk is larger than requested.
 */
export function chunkRead(raft: Raft, node: NodeId, chunk: Chunk, nowMs: number): void {
  if (chunk.data.length > raft.options.maxChunkBytes)
    throw new RangeOfStateError(
      `the chunk has ${chunk.data.length} bytes, but at most ${raft.options.maxChunkBytes} were requested`,
    );
  observeTime(raft, nowMs);
  const follower = followerOf(raft, node);
  const sending = follower?.sending;
  if (follower == null || sending == null || sending.readingOffset !== chunk.offset) return;
  sending.readingOffset = null;
  if (sending.index !== 0 && sending.index !== chunk.snapshot.index) {
    beginSnapshot(raft, follower);
    return;
  }
  // An acknowledgement or a timeout may have moved the offset during the read.
  if (chunk.offset === sending.nextOffset) sendChunk(raft, node, sending, chunk);
  readNext(raft, follower, sending);
}

function sendChunk(raft: Raft, node: NodeId, sending: Sending, chunk: Chunk): void {
  sending.index = chunk.snapshot.index;
  sending.nextOffset += chunk.data.length;
  if (sending.inflight.length === 0) sending.sinceMs = raft.nowMs;
  sending.inflight.push({ end: sending.nextOffset, done: chunk.done, sentMs: raft.nowMs });
  send(raft, {
    kind: "snapshotChunk",
    from: raft.options.id,
    to: node,
    term: raft.term,
    ...chunk,
  });
}

/**
 * Reports that storage could not read the chunk. The follower is probed again after its next heartbeat reply.
 */
export function chunkUnreadable(raft: Raft, node: NodeId): void {
  const follower = followerOf(raft, node);
  if (follower?.sending == null) return;
  becomeProbe(follower);
  follower.probeSent = true;
}

/** Handles the acknowledgement of all chunks before an offset, which makes room for further ones. */
export function receiveChunkAccepted(raft: Raft, message: ChunkAccepted): void {
  const follower = followerOf(raft, message.from);
  if (follower === undefined) return;
  follower.heardMs = raft.nowMs;
  const { sending } = follower;
  if (sending === null || sending.index !== message.snapshotIndex) return;
  sending.acceptedOffset = message.offset;
  sending.nextOffset = Math.max(sending.nextOffset, message.offset);
  const { inflight } = sending;
  // The last chunk is acknowledged like an append.
  while (inflight[0] !== undefined && !inflight[0].done && inflight[0].end <= message.offset) {
    adjustWindow(raft, sending, raft.nowMs - inflight[0].sentMs);
    inflight.shift();
    sending.sinceMs = raft.nowMs;
  }
  readNext(raft, follower, sending);
}

/**
 * Grows the window while chunks are acknowledged quickly, which doubles it with each round trip. Shrinks it once they
 * queue up, because heartbeats wait behind them.
 */
function adjustWindow({ options }: Raft, sending: Sending, tookMs: number): void {
  const most = Math.min(
    options.maxInflightAppends,
    Math.floor(options.maxInflightBytes / options.maxChunkBytes),
  );
  const step = tookMs < options.electionTimeoutMs / 2 ? 1 : -1;
  sending.window = Math.max(1, Math.min(most, sending.window + step));
}

/**
 * Continues a transfer after a heartbeat reply. If no chunk has been acknowledged for an election timeout, it goes back
 * to the offset that the follower has last asked for.
 */
export function resumeSnapshot(raft: Raft, follower: Progress): void {
  const { sending } = follower;
  if (sending === null || sending.index === 0) return;
  countKeptLog(raft, sending);
  if (
    sending.inflight.length === 0 ||
    raft.nowMs - sending.sinceMs < raft.options.electionTimeoutMs
  )
    return;
  sending.inflight.length = 0;
  sending.window = 1;
  sending.nextOffset = sending.acceptedOffset;
  readNext(raft, follower, sending);
}

function readNext(raft: Raft, { node }: Progress, sending: Sending): void {
  const { inflight, window, readingOffset, nextOffset: offset } = sending;
  if (readingOffset !== null || inflight.length >= window || inflight.at(-1)?.done) return;
  sending.readingOffset = offset;
  raft.chunkRequests.push({ node, offset, maxBytes: raft.options.maxChunkBytes });
}

// -------------------------------------------------------------------------------------- the follower

/** @throws {MessageError} if the sender could not have such a snapshot in its term. */
export function checkDescription({ from, term, snapshot }: SnapshotChunk): void {
  if (snapshot.term <= term && snapshot.configurationIndex <= snapshot.index) return;
  throw new MessageError(
    `node ${from} sent in term ${term} a snapshot of ${snapshot.index} entries of term ` +
      `${snapshot.term}, with the configuration of ${snapshot.configurationIndex}`,
  );
}

export function receiveChunk(raft: Raft, message: SnapshotChunk): void {
  const { index, term } = message.snapshot;
  hearLeader(raft, message.from);
  if (!raft.decisions.snapshotAdvances(index, raft.commitIndex)) {
    acceptUpTo(raft, message, raft.commitIndex);
    return;
  }
  if (termAt(raft.log, index) === term) {
    raft.installing = null;
    commitTo(raft, index);
    acceptUpTo(raft, message, index);
    return;
  }
  const installing = continueOrBegin(raft, message);
  if (installing.offset !== message.offset) {
    acceptPieces(raft, message, installing);
    return;
  }
  raft.durability.chunks.push(message);
  installing.offset += message.data.length;
  if (message.done) install(raft, message);
  else acceptPieces(raft, message, installing);
}

/** Returns the progress of this snapshot from this leader, starting at 0 if it is new. */
function continueOrBegin(raft: Raft, { from, term, snapshot }: SnapshotChunk): Installing {
  const { index } = snapshot;
  const { installing } = raft;
  if (installing?.from === from && installing.term === term && installing.index === index)
    return installing;
  raft.installing = { from, term, index, offset: 0 };
  return raft.installing;
}

/** Replaces the log with the snapshot and adopts its configuration (figure 13, steps 7 and 8). */
function install(raft: Raft, message: SnapshotChunk): void {
  const { snapshot } = message;
  raft.installing = null;
  resetLog(raft.log, snapshot.index, snapshot.term);
  raft.history.length = 0;
  raft.history.push({ index: snapshot.configurationIndex, configuration: snapshot.configuration });
  replaceDurability(raft.durability, snapshot);
  commitTo(raft, snapshot.index);
  acceptUpTo(raft, message, snapshot.index);
}

/** Tells the leader the offset of the next chunk, whether or not this one was taken. */
function acceptPieces(raft: Raft, message: SnapshotChunk, { offset }: Installing): void {
  send(raft, {
    kind: "chunkAccepted",
    from: raft.options.id,
    to: message.from,
    term: raft.term,
    snapshotIndex: message.snapshot.index,
    offset,
  });
}

function acceptUpTo(raft: Raft, message: SnapshotChunk, matchIndex: number): void {
  const { id: from } = raft.options;
  send(raft, { kind: "appendAccepted", from, to: message.from, term: raft.term, matchIndex });
}

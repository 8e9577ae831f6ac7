/**
 * Log compaction (Raft paper 7): the owner takes a snapshot of its state machine, and once that is durable,
 * the log up to it can be purged.
 *
 * Invariants:
 * - A snapshot covers only applied, so committed, entries. It is stored only once the log on this disk
 *   reaches as far.
 * - Only entries that are both in a snapshot and on disk are purged.
 * - The latest snapshot and the latest configuration of the purged part are kept in memory.
 * - A leader keeps the snapshot that it is sending, and the log after it until the follower has caught up.
 *   Otherwise a transfer that takes longer than the time between two snapshots would never end. It keeps neither
 *   for a follower that has fallen silent, nor more than `maxCatchUpBytes`.
 */

import { RangeOfStateError } from "../errors.ts";
import { asOf, forgetBefore } from "../membership/history.ts";
import type { SnapshotDescription } from "../messages.ts";
import type { CheckedOptions } from "../options.ts";
import type { Raft } from "../raft.ts";
import { entryBytes } from "../replication/entry.ts";
import { entryAt, type Log, lastIndex, purgeTo, termAt } from "../replication/log.ts";
import type { Progress, Sending } from "../replication/progress.ts";

/** The number of election timeouts without a response after which nothing is kept for a follower. */
const maxSilentTimeouts = 10;
/** The approximate memory of an entry without its data. */
const entryMemoryBytes = 256;

/**
 * Describes a snapshot of the state machine as of `index`. Returns null if it is not needed, because a later
 * one is here or arriving from the leader.
 *
 * @throws {RangeOfStateError} if the entry at `index` has not been applied yet.
 */
export function describeSnapshot(raft: Raft, index: number): SnapshotDescription | null {
  if (index > raft.appliedIndex)
    throw new RangeOfStateError(
      `cannot take a snapshot at index ${index}: entries are applied up to ${raft.appliedIndex}`,
    );
  const term = termAt(raft.log, index);
  if (term === undefined || index <= (raft.snapshot?.index ?? 0)) return null;
  const { index: configurationIndex, configuration } = asOf(raft.history, index);
  return { index, term, configuration, configurationIndex };
}

/**
 * Reports whether the snapshot may be stored now. It waits while the previous one is being sent, and until the log on
 * disk reaches its end. An applied entry may be durable on a majority of other nodes but not here yet. A crash would
 * then leave a snapshot followed by entries that conflict with it.
 */
export function maySaveSnapshot(raft: Raft, { index }: SnapshotDescription): boolean {
  for (const follower of raft.progress.values())
    if (follower.sending !== null && isWorthKeeping(raft, follower, follower.sending.logBytes))
      return false;
  return index <= raft.durability.stableIndex;
}

/** Adds new entries to the size of the log that a transfer keeps from being purged. */
export function countKeptLog({ log }: Raft, sending: Sending): void {
  sending.logBytes += memoryAfter(log, Math.max(sending.index, sending.countedIndex));
  sending.countedIndex = lastIndex(log);
}

function memoryAfter(log: Log, index: number): number {
  let bytes = 0;
  for (let at = index + 1; at <= lastIndex(log); at++)
    bytes += entryMemoryBytes + (entryAt(log, at)?.data.length ?? 0);
  return bytes;
}

function isWorthKeeping({ options, nowMs }: Raft, { heardMs }: Progress, bytes: number): boolean {
  return (
    bytes < options.maxCatchUpBytes &&
    nowMs - heardMs < maxSilentTimeouts * options.electionTimeoutMs
  );
}

/** Lowers the index up to which the log is purged, so that it keeps what followers need after their snapshot. */
function spareForCatchUp(raft: Raft, index: number): number {
  let spared = index;
  for (const follower of raft.progress.values()) {
    if (follower.matchIndex >= index) follower.catchingUp = false;
    const has = follower.sending?.index ?? follower.matchIndex;
    if (!follower.catchingUp || has < raft.log.purgedIndex) continue;
    if (isWorthKeeping(raft, follower, memoryAfter(raft.log, has))) spared = Math.min(spared, has);
  }
  return spared;
}

/**
 * Reports that the snapshot is durable. Storage must replace an older snapshot with it, but never a later
 * one. Purges the log up to the snapshot, except for `keptEntries` and `keptBytes`, which slow followers may
 * still need. Returns the index up to which storage may purge its log too.
 *
 * @throws {RangeOfStateError} if the snapshot covers entries that have not been applied.
 */
export function snapshotTaken(raft: Raft, snapshot: SnapshotDescription): number {
  const { log, options } = raft;
  if (snapshot.index > raft.appliedIndex)
    throw new RangeOfStateError(
      `a snapshot of ${snapshot.index} entries, and ${raft.appliedIndex} are applied`,
    );
  if (raft.snapshot !== null && snapshot.index <= raft.snapshot.index) return log.purgedIndex;
  raft.snapshot = snapshot;
  const unneeded = spareForCatchUp(raft, lastNotKept(log, snapshot.index, options));
  const to = Math.min(unneeded, raft.durability.stableIndex);
  if (to > log.purgedIndex) {
    purgeTo(log, to);
    forgetBefore(raft.history, to);
  }
  return log.purgedIndex;
}

/** Returns the index of the last entry that exceeds one of the limits, counting back from `index`. */
function lastNotKept(log: Log, index: number, { keptEntries, keptBytes }: CheckedOptions): number {
  let bytes = 0;
  for (let at = index; at > index - keptEntries; at--) {
    const entry = entryAt(log, at);
    if (entry === undefined) return at;
    bytes += entryBytes(entry);
    if (bytes > keptBytes) return at;
  }
  return index - keptEntries;
}

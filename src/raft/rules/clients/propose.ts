/**
 * Appending to the leader's own log (Raft paper 5.1, 5.3).
 *
 * Invariants:
 * - A leader only appends to its log (leader append-only).
 * - The entry gets the next index and the leader's term. It counts as stored by this node once it is on disk.
 * - A proposed command was committed if the entry delivered at its index has the term of the proposal. If the
 *   term differs, the command was lost.
 */

import { LimitError, TransferInProgressError } from "../errors.ts";
import { type Configuration, encodeConfiguration } from "../membership/configuration.ts";
import { adoptConfiguration, markAllDue } from "../membership/members.ts";
import type { Raft } from "../raft.ts";
import { type EntryKind, entryBytes, lastIndex, newEntry, pushEntry } from "../replication/log.ts";
import { notLeader, withCauses } from "./not-leader.ts";

/**
 * Appends a command and returns its log index. Its term is `raft.term`. The bytes are not copied and must not
 * be modified afterwards.
 *
 * @throws {NotLeaderError} if this node is not the leader.
 * @throws {TransferInProgressError} during a leadership transfer.
 * @throws {LimitError} if the command is too large, or too many bytes are uncommitted.
 */
export function propose(raft: Raft, command: Uint8Array): number {
  requireLeading(raft);
  const { maxCommandBytes, maxUncommittedBytes } = raft.options;
  if (command.length > maxCommandBytes)
    throw new LimitError("bytes of a command", command.length, maxCommandBytes);
  // A command is always accepted if nothing else is uncommitted. Otherwise one larger than the limit could
  // never pass.
  const grown = raft.uncommittedBytes + command.length;
  if (raft.uncommittedBytes > 0 && grown > maxUncommittedBytes)
    throw new LimitError("uncommitted bytes", grown, maxUncommittedBytes);
  return appendOwn(raft, "command", command);
}

/**
 * @throws {NotLeaderError} if this node is not the leader.
 * @throws {TransferInProgressError} during a leadership transfer.
 */
export function requireLeading(raft: Raft): void {
  if (raft.role !== "leader") throw notLeader(raft);
  const target = raft.transfer?.target;
  if (target !== undefined) throw withCauses(new TransferInProgressError(target), raft, [target]);
}

/** Appends an entry and returns its index. */
export function appendOwn(raft: Raft, kind: EntryKind, data: Uint8Array): number {
  const entry = newEntry(lastIndex(raft.log) + 1, raft.term, kind, data);
  pushEntry(raft.log, entry);
  raft.uncommittedBytes += entryBytes(entry);
  markAllDue(raft);
  return entry.index;
}

/** Appends a configuration, which takes effect at once, and returns its index. */
export function appendConfiguration(raft: Raft, configuration: Configuration): number {
  const index = appendOwn(raft, "configuration", encodeConfiguration(configuration));
  adoptConfiguration(raft, index, configuration);
  return index;
}

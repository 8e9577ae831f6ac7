/**
 * Outgoing messages, sent at once or held until the state they reflect is on disk.
 *
 * Invariants:
 * - A message for which `decisions.waitsForDisk` is true leaves only after the write that contains the state
 *   at the time of the message.
 * - A candidate's vote for itself is a message to itself, so it counts only once it is durable, like any
 *   other vote.
 */

import { currentWrite } from "./durability.ts";
import type { Message } from "./messages.ts";
import type { Raft } from "./raft.ts";
import { lastIndex } from "./replication/log.ts";

/** Sends the message as soon as it may leave. */
export function send(raft: Raft, message: Message): void {
  const { durability } = raft;
  const afterWrite = currentWrite(durability, lastIndex(raft.log));
  const held = message.to === raft.options.id || raft.decisions.waitsForDisk(message);
  if (held && afterWrite > durability.writesPersisted)
    durability.held.push({ afterWrite, message });
  else raft.outbox.push(message);
}

/**
 * Sends a message that was held. An acknowledgement replaces a preceding one that it covers, so there is one
 * per sync.
 */
export function sendReleased({ outbox }: Raft, message: Message): void {
  const before = outbox.at(-1);
  if (before !== undefined && covers(message, before)) outbox.pop();
  outbox.push(message);
}

function covers(later: Message, earlier: Message): boolean {
  return (
    later.kind === "appendAccepted" &&
    earlier.kind === "appendAccepted" &&
    later.to === earlier.to &&
    later.term === earlier.term &&
    later.matchIndex >= earlier.matchIndex
  );
}

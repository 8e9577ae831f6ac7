/**
 * Protection of a cluster from nodes that have founded another one by mistake. Different ids keep two clusters apart,
 * but a new cluster has a leader before it has an id. That leader would overwrite the log of any node that follows it.
 *
 * Invariants:
 * - A node without an id may follow any leader: it may be joining, or starting late.
 * - A member without an id may lead if it has a log: its storage may not keep the id.
 * - The sender and the receiver each apply a rule, since the other may be of an earlier version.
 */

import type { Message, NodeId } from "../rules/index.ts";

function isFromLeader({ kind }: Message): boolean {
  return ["append", "heartbeat", "snapshotChunk", "timeoutNow", "removed"].includes(kind);
}

/**
 * Reports whether a message claims or seeks leadership. A node that has started with an empty log, and has no id yet,
 * sends none to a node that has an id.
 */
export function isBidToLead(message: Message): boolean {
  return message.kind === "preVote" || message.kind === "vote" || isFromLeader(message);
}

/**
 * Returns the reason why a node with an id refuses a message from one whose hello had none, or null if it accepts it.
 * The stream is then closed. A sender of the same cluster has learnt the id since, and names it in its next hello.
 */
export function refusalOfUnproven(message: Message, members: ReadonlySet<NodeId>): string | null {
  if (!isFromLeader(message)) return null;
  const who = `node ${message.from} leads without naming the id of its cluster`;
  if (!members.has(message.from)) return `${who}, and is not a member of this one`;
  return message.kind === "append" && message.prevIndex === 0 ? `${who}, with a new log` : null;
}

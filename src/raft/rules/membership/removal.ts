/**
 * Tells a node that it has been removed. The leader sends nothing to a node once the configuration without it
 * is in the log (thesis 4.1). So the node's election timer expires, it sends a pre-vote, and the leader's
 * reply to that is the notice.
 *
 * Invariants:
 * - Only a leader sends the notice, and only once the configuration in force is committed. The bootstrap
 *   configuration has removed nobody: a node that is missing from it belongs to another cluster or has yet to
 *   be added.
 * - Committed configurations are compared by log index, whatever the term. A node that has a later one has
 *   been added again.
 */

import { RemovedError } from "../errors.ts";
import type { Removed } from "../messages.ts";
import { send } from "../outbox.ts";
import type { Raft } from "../raft.ts";
import { membersOf, type NodeId } from "./configuration.ts";
import { asOf, inForce } from "./history.ts";

/**
 * Sends the notice if `node`, which has sent a pre-vote, has been removed. Does nothing unless this node is
 * the leader.
 */
export function notifyIfRemoved(raft: Raft, node: NodeId): void {
  const { index, configuration } = inForce(raft.history);
  if (raft.role !== "leader" || index === 0 || index > raft.commitIndex) return;
  if (membersOf(configuration).includes(node)) return;
  const { id: from } = raft.options;
  send(raft, { kind: "removed", from, to: node, term: raft.term, configurationIndex: index });
}

/** @throws {RemovedError} unless this node has a later committed configuration. */
export function receiveRemoved(raft: Raft, { configurationIndex }: Removed): void {
  if (asOf(raft.history, raft.commitIndex).index > configurationIndex) return;
  throw new RemovedError(raft.options.id, configurationIndex);
}

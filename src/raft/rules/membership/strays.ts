/**
 * What a node does about a request of another origin (origin.ts). Both clusters look healthy from inside, so the rules
 * must find out which one is the mistake.
 *
 * Invariant: only a *stray* is marked, and never starts again. That is a founder which has lost its disk and founded a second
 * cluster. Any other node ignores the request, unless it has the directory of another cluster.
 */

import { abstains } from "../election/abstention.ts";
import { hasRecentLeader } from "../election/election.ts";
import { BrokenSafetyError } from "../errors.ts";
import type { Message } from "../messages.ts";
import type { Raft } from "../raft.ts";
import { markStray } from "../roles.ts";
import {
  countsAsVoter,
  foundingTermOf,
  hasChangedMembers,
  isOnlyVoter,
  noteStranger,
} from "./origin.ts";

/**
 * Handles a foreign request. The node stops if it is the one in the wrong cluster, and otherwise only notes the sender.
 *
 * @throws {BrokenSafetyError} if the node seems to have the directory of another cluster.
 */
export function receiveForeign(raft: Raft, message: Message): void {
  if (isStray(raft, message)) markStray(raft, message);
  else if (hasWrongDirectory(raft, message))
    throw new BrokenSafetyError(
      `node ${message.from} leads a cluster of origin ${message.origin}, but the log of node ${message.to} has the origin ` +
        `${raft.origin}; an address or a directory belongs to another cluster`,
    );
  else if (message.kind === "heartbeat") noteStranger(raft, message.from);
}

/**
 * A stray is a voter of the sender's cluster, so it has once belonged there. The sender never becomes a voter of the
 * stray's, since it takes no entry from it.
 */
function isStray(raft: Raft, { from, origin, toVoter = false }: Message): boolean {
  if (!raft.decisions.isStray(toVoter, countsAsVoter(raft, from)) || abstains(raft)) return false;
  // A node that has joined its cluster, or was refilled by it, has founded nothing.
  if (!raft.isFounder && !isOnlyVoter(raft)) return false;
  if (foundingTermOf(raft.origin) !== null && foundingTermOf(origin) !== null) return true;
  // With a plain name, this node might only have been away for long. But then it would have no leader.
  return (foundingTermOf(raft.origin) !== null || !hasChangedMembers(raft)) && hasOwnLeader(raft);
}

/**
 * Reports whether one of this node's own voters leads a cluster of another origin. The node leaves no mark, since its
 * directory may be needed elsewhere. In memory, that leader may be the stray, unless this id has acknowledged its entries.
 */
function hasWrongDirectory(raft: Raft, message: Message): boolean {
  if (message.kind !== "heartbeat" || !countsAsVoter(raft, message.from)) return false;
  if (hasChangedMembers(raft) || abstains(raft) || hasOwnLeader(raft)) return false;
  return message.commit > 0 || (!raft.isVolatile && message.term >= raft.term);
}

function hasOwnLeader(raft: Raft): boolean {
  return raft.leader !== null && hasRecentLeader(raft);
}

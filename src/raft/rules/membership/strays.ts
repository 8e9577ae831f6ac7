/**
 * The handling of a request from another origin (origin.ts). Both clusters look healthy from inside, so the rules
 * must find out which one is the mistake.
 *
 * Invariant: only a *stray* stops, and never starts again. That is a founder which has lost its disk and founded a second
 * cluster. A node that cannot tell ignores the request, and warns.
 */

import { abstains } from "../election/abstention.ts";
import { hasRecentLeader } from "../election/election.ts";
import type { Message } from "../messages.ts";
import type { Raft } from "../raft.ts";
import { markStray } from "../roles.ts";
import { countsAsVoter, foundingDateOf, noteStranger } from "./origin.ts";

/** Handles a foreign request. The node stops if it is a stray, and otherwise only notes the sender. */
export function receiveForeign(raft: Raft, message: Message): void {
  if (isStray(raft, message)) markStray(raft, message);
  else if (message.kind === "heartbeat") noteStranger(raft, message.from);
}

/**
 * A stray is a voter of the sender's cluster, and has founded its own later. Neither fact is enough: a second cluster may
 * grow and claim the first one's founders, and a clock may be wrong.
 */
function isStray(raft: Raft, { from, origin, toVoter = false }: Message): boolean {
  if (!raft.isFounder || abstains(raft)) return false;
  if (!raft.decisions.isStray(toVoter, countsAsVoter(raft, from))) return false;
  const [ours, theirs] = [foundingDateOf(raft.origin), foundingDateOf(origin)];
  if (ours === null) return false;
  // A plain name is older, unless this node was away while its cluster was renamed. But then it would have no leader.
  return theirs === null ? raft.leader !== null && hasRecentLeader(raft) : ours > theirs;
}

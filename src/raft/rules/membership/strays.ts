/**
 * The handling of a request from another origin (origin.ts). Both clusters look healthy from inside, so the rules
 * must find out which one is the mistake.
 *
 * The leader of a cluster that has changed its members *claims* its voters: its heartbeats to them
 * name the last round that a majority has answered. One claim proves nothing, since its sender may
 * be a leftover of a cluster that is long gone, and may just have woken up from a pause. So the
 * receiver waits as a read does (clients/reads.ts), until a majority has answered a round that
 * began after the first claim. That needs no clock.
 *
 * Invariants:
 * - Only a *stray* stops, and never starts again. That is a founder which has lost its disk and
 *   founded a second cluster. A node that cannot tell ignores the request, and warns.
 * - Only a leader that keeps its majority makes a node a stray.
 */

import { abstains } from "../election/abstention.ts";
import { hasRecentLeader } from "../election/election.ts";
import type { Heartbeat, Message } from "../messages.ts";
import type { Raft } from "../raft.ts";
import { markStray } from "../roles.ts";
import { countsAsVoter, noteStranger, parseOrigin } from "./origin.ts";

/** Handles a foreign request. The node notes a leader, and stops if that shows it to be a stray. */
export function receiveForeign(raft: Raft, message: Message): void {
  if (message.kind !== "heartbeat") return;
  const { firstClaimRound } = noteStranger(raft, message);
  const { confirmedRound = 0 } = message;
  if (confirmedRound > firstClaimRound && isStray(raft, message)) markStray(raft, message);
}

/**
 * A stray is a voter of the sender's cluster, and has founded its own later. Neither fact is
 * enough: a second cluster may grow and claim the first one's founders, and a clock may be wrong.
 */
function isStray(raft: Raft, { from, origin }: Heartbeat): boolean {
  if (!raft.isFounder || abstains(raft)) return false;
  if (!raft.decisions.mayBeStray(countsAsVoter(raft, from))) return false;
  const [ours, theirs] = [parseOrigin(raft.origin), parseOrigin(origin)];
  if (ours.dateMs === null || theirs.isRestored) return false;
  if (theirs.dateMs !== null) return ours.dateMs > theirs.dateMs;
  // A plain name is older, unless this node was away while its cluster was renamed. But then it would have no leader.
  return raft.leader !== null && hasRecentLeader(raft);
}

/**
 * The owner's work on the channel `proposals`: it appends the commands to the log in batches (node/batching.ts).
 *
 * Invariants:
 * - Commands enter the log in the order in which they were proposed.
 * - While the leader has too many uncommitted bytes, commands wait in the channel. A command whose caller has
 *   cancelled is skipped.
 */

import type { Chan } from "../../index.ts";
import { hasRoom } from "../node/batching.ts";
import type { PendingWork } from "../node/pending-work.ts";
import type { Proposal } from "../node/proposals.ts";

/** Proposes `first` and the commands behind it, up to the limits on a turn and on uncommitted bytes. */
export function proposeBatch<Answer>(
  pending: PendingWork<Answer>,
  first: Proposal<Answer>,
  proposals: Chan<Proposal<Answer>>,
  maxTurnInputs: number,
): void {
  const { raft } = pending;
  pending.proposals.propose(raft, first);
  for (let n = 1; n < maxTurnInputs && hasRoom(raft); n++) {
    const next = proposals.tryRecv();
    if (next === undefined) break;
    pending.proposals.propose(raft, next);
  }
}

/** Removes the cancelled commands. The others keep their order, since no caller runs meanwhile. */
export function sweep<Answer>(proposals: Chan<Proposal<Answer>>): void {
  for (let left = proposals.len; left > 0; left--) {
    const proposal = proposals.tryRecv();
    if (proposal?.reply.settled === false) proposals.trySend(proposal);
  }
}

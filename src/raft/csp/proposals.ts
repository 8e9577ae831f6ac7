/**
 * Batches of commands (node/batching.ts). The owner receives a first command from the channel `proposals`, the yielder lets
 * the other callers run, and the owner appends all that they have sent.
 *
 * Invariants:
 * - Commands enter the log in the order in which they were proposed.
 * - While the leader has too many uncommitted bytes, commands wait in the channel. A command whose caller has
 *   cancelled is skipped.
 */

import type { Chan, Context, RecvChan, SendChan } from "../../index.ts";
import { hasRoom } from "../node/batching.ts";
import type { Proposal } from "../node/commands.ts";
import type { PendingWork } from "../node/pending-work.ts";
import { yieldToCallers } from "../node/yield.ts";

/** The yielder. It waits in the owner's place, so that the owner goes on handling messages and timers. */
export async function yieldOnRequest(
  ctx: Context,
  toYield: RecvChan<boolean>,
  yielded: SendChan<true>,
): Promise<void> {
  for await (const readSockets of toYield) {
    // site: yielder
    await yieldToCallers(readSockets, ctx); // site: yield
    yielded.trySend(true);
  }
}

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
export function dropCancelled<Answer>(proposals: Chan<Proposal<Answer>>): void {
  for (let left = proposals.len; left > 0; left--) {
    const proposal = proposals.tryRecv();
    if (proposal?.reply.settled === false) proposals.trySend(proposal);
  }
}

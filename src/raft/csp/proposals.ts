/**
 * The goroutine and functions that collect commands from the channel `proposals` into batches (node/batching.ts).
 *
 * When the owner has received a first command, other callers may be about to send theirs. The owner must not stop to
 * wait for them, so it asks another goroutine, the yielder, to do so. When the yielder reports back, the owner appends
 * all the commands that have arrived.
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

/**
 * The yielder. It yields to the callers on the owner's behalf, so that the owner can keep handling messages and timers.
 */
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

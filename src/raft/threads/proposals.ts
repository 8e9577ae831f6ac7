/**
 * The thread that gets commands from the queue `proposals`, and appends them to the log in batches (node/batching.ts).
 *
 * When it has got a first command, other callers may be about to put theirs. So it yields to them before it takes the
 * lock, and then appends all the commands that have arrived.
 *
 * Invariants:
 * - Commands enter the log in the order in which they were proposed.
 * - While the leader has too many uncommitted bytes, commands wait in the queue. A command whose caller has
 *   cancelled is skipped.
 * - A null in the queue is not a command. It only wakes the thread, so that it passes on forwarded commands, broadcasts
 *   the commit index or stops.
 */

import { expectsMore, hasRoom, needsCommitBroadcast } from "../node/batching.ts";
import type { Proposal } from "../node/commands.ts";
import { yieldToCallers } from "../node/yield.ts";
import { broadcastCommit } from "../rules/index.ts";
import type { Monitor } from "./monitor.ts";

/** Runs until the node stops. `notRunning` makes the error for a command that the node never took. */
export async function appendProposals<Answer>(
  monitor: Monitor<Answer>,
  notRunning: () => Error,
): Promise<void> {
  const { raft, proposals, roomMade } = monitor;
  const { maxTurnInputs } = monitor.options;
  for (;;) {
    const first = await proposals.get(); // site: proposals
    // This reads the state without the lock. That is safe, because the result only decides how long to yield.
    const readSockets = expectsMore(raft, 1 + proposals.qsize(), maxTurnInputs);
    await yieldToCallers(readSockets, monitor.interrupted); // site: yield
    using _ = await monitor.acquire();
    while (!monitor.stopping && !hasRoom(raft)) await roomMade.wait(); // site: room
    if (monitor.stopping) return discard(monitor, first, notRunning);
    proposeBatch(monitor, first);
    monitor.pending.proposals.forwarding?.flush();
    if (needsCommitBroadcast(raft)) broadcastCommit(raft);
    monitor.finishTurn();
  }
}

/** Proposes `first` and the commands behind it, up to the limits on a turn and on uncommitted bytes. */
function proposeBatch<Answer>(monitor: Monitor<Answer>, first: Proposal<Answer> | null): void {
  const { raft, pending, proposals, options } = monitor;
  if (first !== null) pending.proposals.propose(raft, first);
  let taken = first === null ? 0 : 1;
  while (taken < options.maxTurnInputs && hasRoom(raft) && !proposals.empty()) {
    const next = proposals.getNowait();
    if (next === null) continue;
    pending.proposals.propose(raft, next);
    taken++;
  }
}

/** Removes the cancelled commands. The others keep their order, since no caller runs meanwhile. */
export function dropCancelled<Answer>({ proposals }: Monitor<Answer>): void {
  for (let left = proposals.qsize(); left > 0; left--) {
    const proposal = proposals.getNowait();
    if (proposal?.reply.settled !== true) proposals.putNowait(proposal);
  }
}

/** Empties the queue. Callers beyond `maxQueuedRequests` learn that the node never took their command. */
function discard<Answer>(
  { proposals, options }: Monitor<Answer>,
  first: Proposal<Answer> | null,
  notRunning: () => Error,
): void {
  const left = [first];
  while (!proposals.empty()) left.push(proposals.getNowait());
  const commands = left.filter((proposal) => proposal !== null);
  for (const { reply } of commands.slice(options.maxQueuedRequests)) reply.reject(notRunning());
}

/**
 * Batching of proposals: commands accumulate before they enter the log, so that one append and one write
 * serve them all. The batch ends once all goroutines that were ready have run. While earlier commands are
 * uncommitted, it also waits for the end of the current round of the event loop, since sockets may bring
 * more. At the same time the followers learn the commit index: from the append or, if there is none, from a
 * heartbeat.
 *
 * A batch has at most `maxTurnInputs` commands. If more are waiting, the next batch also lets all that are ready
 * run first. Both idioms use this, so a commit takes the same number of messages and writes in each.
 *
 * Invariants:
 * - A command waits for one round of the event loop, or two if goroutines were held back for the next one,
 *   however busy the loop is. Each full batch ahead of it can add one. Commands beyond the leader's limit of
 *   uncommitted bytes wait for a commit.
 * - If commands are waiting or followers have to learn the commit index, `ready` has been called since the
 *   last turn, or will be.
 * - The queue has no limit: a caller that waited for room would hold its command too, and cost twice as much. Only
 *   cancelled commands could pile up. After a flush, they are at most `maxQueuedRequests` or half of the queue.
 */

import { startTimer } from "../../runtime/clock.ts";
import { afterMicrotasks, macrotask } from "../../runtime/platform/tasks.ts";
import { sched } from "../../runtime/sched.ts";
import { isIdle } from "../../runtime/scheduler.ts";
import { broadcastCommit, type Raft } from "../rules/index.ts";
import type { CheckedNodeOptions } from "./options.ts";
import type { Proposal, Proposals } from "./proposals.ts";

/** The duration of a round in a simulation. */
const SIMULATED_ROUND_MS = 0.01;

/** The queue of waiting commands. Each idiom has its own. */
export interface ProposalQueue<Answer> {
  readonly length: number;
  /** Removes and returns the first command. The queue must not be empty. */
  shift(): Proposal<Answer>;
  push(proposal: Proposal<Answer>): void;
}

type BatchOptions = Pick<CheckedNodeOptions<unknown>, "maxTurnInputs" | "maxQueuedRequests">;

export class ProposalBatcher<Answer> {
  readonly #maxTurnInputs: number;
  readonly #maxQueuedRequests: number;
  readonly #ready: () => void;
  #isScheduled = false;
  /** True if the log has uncommitted entries. */
  #isBusy = false;
  #hasMore = false;
  /** The callers that have cancelled since the queue was last swept. Not all of them had a command in it. */
  #cancelled = 0;

  /**
   * @param ready tells the owner of the Raft state to call `flush`. It may be called twice for one batch.
   */
  constructor({ maxTurnInputs, maxQueuedRequests }: BatchOptions, ready: () => void) {
    this.#maxTurnInputs = maxTurnInputs;
    this.#maxQueuedRequests = maxQueuedRequests;
    this.#ready = ready;
  }

  /** Starts a batch, after a command has arrived or entries were committed. */
  schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    if (sched.simulated) startTimer(SIMULATED_ROUND_MS, this.#end);
    else if (this.#isBusy && !this.#hasMore) macrotask(this.#endOnceIdle);
    else afterMicrotasks(this.#endOnceIdle);
  }

  noteCancelled(): void {
    if (++this.#cancelled > this.#maxQueuedRequests) this.schedule();
  }

  readonly #endOnceIdle = (): void => {
    if (isIdle()) this.#end();
    else macrotask(this.#end);
  };

  readonly #end = (): void => {
    this.#isScheduled = false;
    this.#ready();
  };

  /** Proposes the waiting commands, up to the limits on a turn and on uncommitted bytes. */
  flush(raft: Raft, proposals: Proposals<Answer>, queue: ProposalQueue<Answer>): void {
    for (let n = 0; n < this.#maxTurnInputs && queue.length > 0 && hasRoom(raft); n++)
      proposals.propose(raft, queue.shift());
    if (this.#cancelled > Math.max(this.#maxQueuedRequests, queue.length / 2)) this.#sweep(queue);
    this.#hasMore = queue.length > 0;
    if (owesNotice(raft) && (!this.#hasMore || !hasRoom(raft))) broadcastCommit(raft);
  }

  /** Removes the cancelled commands. The others keep their order. */
  #sweep(queue: ProposalQueue<Answer>): void {
    for (let left = queue.length; left > 0; left--) {
      const proposal = queue.shift();
      if (!proposal.reply.settled) queue.push(proposal);
    }
    this.#cancelled = 0;
  }

  /** Ends a turn of the node. Starts the next batch if commands are left and may be proposed. */
  endTurn(raft: Raft): void {
    this.#isBusy = raft.uncommittedBytes > 0;
    if ((this.#hasMore && hasRoom(raft)) || owesNotice(raft)) this.schedule();
  }
}

/** Reports whether followers are to learn the commit index before the next append or heartbeat. */
function owesNotice({ commitUnsent, options }: Raft): boolean {
  return commitUnsent && options.commitNotice === "prompt";
}

/**
 * Reports whether a leader accepts a command of any size before it has committed some. Otherwise callers wait,
 * since the rules would refuse a command that does not fit.
 */
function hasRoom({ uncommittedBytes, options }: Raft): boolean {
  const { maxCommandBytes, maxUncommittedBytes } = options;
  return uncommittedBytes === 0 || uncommittedBytes + maxCommandBytes <= maxUncommittedBytes;
}

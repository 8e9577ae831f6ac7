/**
 * The queue of proposed commands, and the thread that appends them to the log once the batch is complete
 * (node/batcher.ts), so that they share appends and writes.
 *
 * Invariants:
 * - Commands enter the log in the order in which they were proposed.
 * - While the leader has too many uncommitted bytes, commands and their callers wait in the queue. A command
 *   whose caller has cancelled is skipped.
 */

import { Queue } from "../../threading/index.ts";
import type { ProposalQueue } from "../node/batcher.ts";
import type { Proposal } from "../node/proposals.ts";
import type { Monitor } from "./monitor.ts";

export class QueuedProposals<Answer> implements ProposalQueue<Answer> {
  readonly #queue: Queue<Proposal<Answer>> = new Queue();
  readonly #maxQueuedRequests: number;

  constructor(maxQueuedRequests: number) {
    this.#maxQueuedRequests = maxQueuedRequests;
  }

  /** Runs until the node stops. */
  async run(monitor: Monitor<Answer>): Promise<void> {
    const { raft, pending, batchReady, batcher } = monitor;
    const flush = () => {
      batchReady.clear();
      batcher.flush(raft, pending.proposals, this);
    };
    do
      await batchReady.wait(); // site: proposals
    while (monitor.tryTurn(flush) || (await monitor.turn(flush)));
  }

  get length(): number {
    return this.#queue.qsize();
  }

  push(proposal: Proposal<Answer>): void {
    this.#queue.putNowait(proposal);
  }

  shift(): Proposal<Answer> {
    return this.#queue.getNowait();
  }

  /** Discards the queued commands. Callers beyond `maxQueuedRequests` learn that the node never took theirs. */
  close(notRunning: () => Error): void {
    for (let place = 1; this.length > 0; place++) {
      const { reply } = this.shift();
      if (place > this.#maxQueuedRequests) reply.reject(notRunning());
    }
  }
}

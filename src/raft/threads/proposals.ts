/**
 * The queue of proposed commands, and the thread that takes them in once the batch is complete
 * (node/gathering.ts), so that they share appends and writes.
 *
 * Invariants:
 * - Commands enter the log in the order in which they were proposed.
 * - While the leader has too many uncommitted bytes, commands and their callers wait in the queue. While the
 *   queue is full too, callers wait for room. A command whose caller has cancelled is skipped.
 */

import type { Cancel } from "../../runtime/cancel.ts";
import { Queue } from "../../threading/index.ts";
import type { ProposalQueue } from "../node/gathering.ts";
import type { Proposal } from "../node/proposals.ts";
import type { Monitor } from "./state.ts";
import { waitForResult } from "./waiting.ts";

export class QueuedProposals<Answer> implements ProposalQueue<Answer> {
  readonly #queue: Queue<Proposal<Answer>>;
  /** The number of callers that wait for room. Later callers must queue behind them. */
  #callers = 0;

  constructor(maxQueuedRequests: number) {
    this.#queue = new Queue(maxQueuedRequests);
  }

  /** Queues the command. Returns false if there is no room or the node is stopping. */
  tryPut(monitor: Monitor<Answer>, proposal: Proposal<Answer>): boolean {
    if (this.#queue.isShutdown || this.#queue.full() || this.#callers > 0) return false;
    this.#queue.putNowait(proposal);
    monitor.gathering.begin();
    return true;
  }

  /** Like `tryPut`, but waits for room. Throws the reason of `cancel` if that is cancelled. */
  async put(
    monitor: Monitor<Answer>,
    proposal: Proposal<Answer>,
    cancel: Cancel | undefined,
  ): Promise<boolean> {
    this.#callers++;
    try {
      using _ = await monitor.acquire();
      const hasPlace = () => (this.#queue.full() ? null : true);
      await waitForResult(monitor, monitor.progress, hasPlace, cancel);
      if (monitor.stopping) return false;
      this.#queue.putNowait(proposal);
      monitor.gathering.begin();
      return true;
    } finally {
      this.#callers--;
    }
  }

  /** Runs until the node stops. */
  async run(monitor: Monitor<Answer>): Promise<void> {
    const { raft, agenda, gathered, gathering } = monitor;
    const takeIn = () => {
      gathered.clear();
      gathering.takeIn(raft, agenda.proposals, this);
    };
    do await gathered.wait();
    while (await monitor.turn(takeIn));
  }

  get length(): number {
    return this.#queue.qsize();
  }

  shift(): Proposal<Answer> {
    return this.#queue.getNowait();
  }

  /** Discards the queued commands. */
  close(): void {
    this.#queue.shutdown({ immediate: true });
  }
}

/**
 * The queue of proposed commands, and the thread that takes them in once the batch is complete
 * (node/proposals.ts), so that they share appends and writes.
 *
 * Invariants:
 * - Commands enter the log in the order in which they were proposed.
 * - While the leader has too many uncommitted bytes, commands and their callers wait in the queue. While the
 *   queue is full too, callers wait in line for room. A command whose caller has cancelled is skipped.
 * - A caller in line is woken once: when its command is queued, when it cancels, or when the node stops.
 */

import { Event, type Future, Queue } from "../../threading/index.ts";
import type { Proposal, ProposalQueue } from "../node/proposals.ts";
import type { Monitor } from "./state.ts";

export class QueuedProposals<Answer> implements ProposalQueue<Answer> {
  readonly #queue: Queue<Proposal<Answer>>;
  /** The callers that wait for room, oldest first. Each has an Event, since `Queue.put` cannot be cancelled. */
  readonly #line: Map<Proposal<Answer>, Event> = new Map();

  constructor(maxQueuedRequests: number) {
    this.#queue = new Queue(maxQueuedRequests);
  }

  /** Queues the command. Returns false if there is no room, or others wait for it. */
  tryPut(proposal: Proposal<Answer>): boolean {
    if (this.#queue.full() || this.#line.size > 0) return false;
    this.#queue.putNowait(proposal);
    return true;
  }

  /** Waits for room and queues the command. Returns false if `answer` is done or the node stops first. */
  async put(proposal: Proposal<Answer>, answer: Future<Answer>): Promise<boolean> {
    const over = new Event();
    this.#line.set(proposal, over);
    answer.addDoneCallback(() => over.set());
    await over.wait();
    return !this.#line.delete(proposal);
  }

  /** Runs until the node stops. */
  async run(monitor: Monitor<Answer>): Promise<void> {
    const { raft, agenda, gathered, gathering } = monitor;
    const takeIn = () => {
      gathered.clear();
      gathering.takeIn(raft, agenda.proposals, this);
    };
    do
      await gathered.wait(); // shown: proposals
    while (monitor.tryTurn(takeIn) || (await monitor.turn(takeIn)));
  }

  get length(): number {
    return this.#queue.qsize() + this.#line.size;
  }

  shift(): Proposal<Answer> {
    if (this.#queue.empty()) this.#admit();
    return this.#queue.getNowait();
  }

  /** Fills the queue from the line. */
  #admit(): void {
    for (const [proposal, over] of this.#line) {
      if (this.#queue.full()) return;
      this.#line.delete(proposal);
      this.#queue.putNowait(proposal);
      over.set();
    }
  }

  /** Discards the queued commands, and wakes the callers in line. */
  close(): void {
    this.#queue.shutdown({ immediate: true });
    for (const over of this.#line.values()) over.set();
  }
}

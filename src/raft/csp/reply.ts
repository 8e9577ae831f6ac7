/**
 * Replies to callers. In Go, each request would carry a channel with room for one value, so that replying
 * never blocks. Here the caller parks in a queue shared by all callers of the node. It works the same way,
 * but costs less than making a channel, which would take longer than a commit.
 *
 * Invariants:
 * - A reply is answered or refused once, which removes the caller from the queue.
 * - Once the node has ended, the queue is empty.
 */

import { type Cancel, cancelWith, signalOf } from "../../runtime/cancel.ts";
import { asyncWaiter, fail, park, ready } from "../../runtime/scheduler.ts";
import { VALUE, type WaitedOn, type Waiter, WaitQueue } from "../../runtime/waiter.ts";
import type { Reply } from "../node/reply.ts";

export class ParkedReply<T> implements Reply<T> {
  /** Resolves to the answer, or rejects with the reason for the refusal or cancellation. */
  readonly promise: Promise<T>;
  readonly #caller: Waiter;

  constructor(queue: WaitQueue) {
    const { waiter, promise } = asyncWaiter<T>(VALUE);
    park(waiter, queue);
    this.#caller = waiter;
    this.promise = promise;
  }

  get isOver(): boolean {
    return this.#caller.queue === null;
  }

  answer(value: T): void {
    const caller = this.#caller;
    if (caller.queue === null) return;
    caller.queue.remove(caller);
    caller.value = value;
    ready(caller);
  }

  refuse(error: unknown): void {
    const caller = this.#caller;
    if (caller.queue === null) return;
    caller.queue.remove(caller);
    fail(caller, error);
  }

  /** Refuses the reply with the reason of `cancel` when that is cancelled. */
  cancelWith(cancel: Cancel): void {
    try {
      const signal = signalOf(cancel);
      if (signal.aborted) this.refuse(signal.reason);
      else cancelWith(this.#caller, signal);
    } catch (error) {
      this.refuse(error);
    }
  }
}

/** The callers of a node that wait for a reply. */
export class Replies implements WaitedOn {
  readonly #waiting: WaitQueue = new WaitQueue("raft reply", this);

  open<T>(cancel: Cancel | undefined): ParkedReply<T> {
    const reply = new ParkedReply<T>(this.#waiting);
    if (cancel !== undefined) reply.cancelWith(cancel);
    return reply;
  }

  /** Refuses all pending replies, each with its own error. */
  refuse(newError: () => Error): void {
    this.#waiting.drain((w) => fail(w, newError()));
  }

  describe(): string {
    return "a Raft node";
  }
}

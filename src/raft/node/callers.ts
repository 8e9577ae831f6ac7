/**
 * The callers that wait for a reply from a node. Both idioms keep this same account of them, so that they differ only
 * in what carries the reply: a channel or a Future. Nothing here waits.
 *
 * Invariants:
 * - A carrier is completed once: by the node, by the caller's cancellation, or by the end of the node.
 * - After that, neither the list nor the caller's signal refers to it.
 */

import { type Cancel, type CancelSignal, signalOf } from "../../runtime/cancel.ts";
import { Fifo } from "../../runtime/fifo.ts";

/** The channel or Future that takes one reply to its caller. Neither method blocks. */
export interface Carrier<T> {
  setResult(value: T): void;
  setException(error: unknown): void;
}

interface Link {
  earlier: Link;
  later: Link;
}

/** The head of a circular list. A Set would have to hash each reply, which takes a good part of a commit. */
export class Callers implements Link {
  earlier: Link = this;
  later: Link = this;

  /**
   * Returns a reply that completes `carrier`. It is refused with the reason of `cancel` once that is cancelled, or
   * with the result of `orElse` if the node ends first.
   */
  add<T>(carrier: Carrier<T>, orElse: () => Error, cancel: Cancel | undefined): Reply<T> {
    const reply = new PendingReply(this, carrier, orElse);
    if (cancel !== undefined) reply.follow(cancel);
    return reply;
  }

  /** Refuses all pending replies, the oldest first, each with an error of its own. */
  refuseAll(): void {
    while (this.later instanceof PendingReply) this.later.refuse(this.later.orElse());
  }
}

class PendingReply<T> implements Reply<T>, Link {
  earlier: Link;
  later: Link;
  readonly orElse: () => Error;
  readonly #carrier: Carrier<T>;
  #unfollow: (() => void) | null = null;

  constructor(head: Link, carrier: Carrier<T>, orElse: () => Error) {
    this.earlier = head.earlier;
    this.later = head;
    head.earlier.later = this;
    head.earlier = this;
    this.orElse = orElse;
    this.#carrier = carrier;
  }

  get isOver(): boolean {
    return this.later === this;
  }

  answer(value: T): void {
    if (this.#leave()) this.#carrier.setResult(value);
  }

  refuse(error: unknown): void {
    if (this.#leave()) this.#carrier.setException(error);
  }

  follow(cancel: Cancel): void {
    try {
      const signal = signalOf(cancel);
      if (signal.aborted) this.refuse(signal.reason);
      else this.#listenTo(signal);
    } catch (error) {
      this.refuse(error);
    }
  }

  #listenTo(signal: CancelSignal): void {
    const abort = (): void => this.refuse(signal.reason);
    signal.addEventListener("abort", abort);
    this.#unfollow = () => signal.removeEventListener("abort", abort);
  }

  /** Returns false if the reply has left the list before. */
  #leave(): boolean {
    if (this.isOver) return false;
    this.earlier.later = this.later;
    this.later.earlier = this.earlier;
    this.earlier = this;
    this.later = this;
    this.#unfollow?.();
    return true;
  }
}

// ----------------------------------------------------------------------------------------- replies

// Invariants:
// - A reply is answered or refused once; later calls have no effect. Neither call blocks.
// - The log indexes in a queue increase.
// - The cost of an operation does not depend on the length of the queue, and removed replies can be
//   garbage-collected.

export interface Reply<T> {
  /** True if the caller no longer waits. Work that has not begun can then be skipped. */
  readonly isOver: boolean;
  answer(value: T): void;
  refuse(error: unknown): void;
}

/** The replies to commands, in log order. */
export class ReplyQueue<Answer> {
  // Two queues instead of one of pairs, which would allocate an object per command.
  #indexes: Fifo<number> = new Fifo();
  #replies: Fifo<Reply<Answer>> = new Fifo();

  push(index: number, reply: Reply<Answer>): void {
    this.#indexes.push(index);
    this.#replies.push(reply);
  }

  /**
   * Removes and returns the reply for the entry at `index`, or returns null if there is none. The replies for
   * earlier entries must have been removed.
   */
  take(index: number): Reply<Answer> | null {
    return this.#indexes.at(0) === index ? this.#takeFirst() : null;
  }

  /** Moves the replies for all entries up to `index` to `into`, which must have only earlier ones. */
  moveUpTo(index: number, into: ReplyQueue<Answer>): void {
    const indexes = this.#indexes;
    if (indexes.length === 0) return;
    if (into.#indexes.length === 0 && (indexes.at(indexes.length - 1) as number) <= index) {
      this.#swap(into);
      return;
    }
    while (indexes.length > 0 && (indexes.at(0) as number) <= index)
      into.push(indexes.at(0) as number, this.#takeFirst());
  }

  /** Refuses all replies. */
  refuse(error: unknown): void {
    while (this.#replies.length > 0) this.#takeFirst().refuse(error);
  }

  #swap(other: ReplyQueue<Answer>): void {
    const indexes = this.#indexes;
    const replies = this.#replies;
    this.#indexes = other.#indexes;
    this.#replies = other.#replies;
    other.#indexes = indexes;
    other.#replies = replies;
  }

  #takeFirst(): Reply<Answer> {
    this.#indexes.shift();
    return this.#replies.shift() as Reply<Answer>;
  }
}

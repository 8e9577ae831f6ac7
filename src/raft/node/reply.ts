/**
 * Replies to waiting callers. Each idiom has its own way of waiting.
 *
 * Invariants:
 * - A reply is answered or refused once; later calls have no effect. Neither call blocks.
 * - The log indexes in a queue increase.
 * - The cost of an operation does not depend on the length of the queue, and removed replies can be
 *   garbage-collected.
 */

import { Fifo } from "../../runtime/fifo.ts";

export interface Reply<T> {
  /** True if the caller no longer waits. Work that has not begun can then be skipped. */
  readonly isOver: boolean;
  answer(value: T): void;
  refuse(error: unknown): void;
}

/** The replies to commands, in log order. */
export class ReplyQueue<Answer> {
  // Two queues instead of one of pairs, which would allocate an object per command.
  readonly #indexes: Fifo<number> = new Fifo();
  readonly #replies: Fifo<Reply<Answer>> = new Fifo();

  push(index: number, reply: Reply<Answer>): void {
    this.#indexes.push(index);
    this.#replies.push(reply);
  }

  /**
   * Removes and returns the reply for the entry at `index`, or returns null if there is none. The replies for
   * earlier entries must have been removed.
   */
  take(index: number): Reply<Answer> | null {
    return this.#firstIndex === index ? this.#takeFirst() : null;
  }

  /** Moves the replies for all entries up to `index` to `into`, which must have only earlier ones. */
  moveUpTo(index: number, into: ReplyQueue<Answer>): void {
    while (this.#firstIndex <= index) into.push(this.#firstIndex, this.#takeFirst());
  }

  /** Refuses all replies. */
  refuse(error: unknown): void {
    while (this.#replies.length > 0) this.#takeFirst().refuse(error);
  }

  get #firstIndex(): number {
    return this.#indexes.length === 0 ? Number.POSITIVE_INFINITY : (this.#indexes.at(0) as number);
  }

  #takeFirst(): Reply<Answer> {
    this.#indexes.shift();
    return this.#replies.shift() as Reply<Answer>;
  }
}

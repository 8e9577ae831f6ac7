/**
 * The replies to commands, in log order.
 *
 * Invariants:
 * - The log indexes in a queue increase.
 * - The cost of an operation does not depend on the length of the queue, and removed replies can be
 *   garbage-collected.
 */

import { Fifo } from "../../runtime/fifo.ts";
import type { Reply } from "./replies.ts";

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

  /** Rejects all replies. */
  reject(error: unknown): void {
    while (this.#replies.length > 0) this.#takeFirst().reject(error);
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

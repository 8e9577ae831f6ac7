/**
 * Replies to waiting callers. Each idiom has its own way of waiting.
 *
 * Invariants:
 * - A reply is answered or refused once; later calls have no effect. Neither call blocks.
 * - The log indexes in a queue increase.
 * - The cost of an operation does not depend on the length of the queue, and removed replies can be
 *   garbage-collected.
 */

export interface Reply<T> {
  /** True if the caller no longer waits. Work that has not begun can then be skipped. */
  readonly isOver: boolean;
  answer(value: T): void;
  refuse(error: unknown): void;
}

/** The replies to commands, in log order. */
export class ReplyQueue<Answer> {
  // Two arrays instead of one array of pairs, which would allocate an object per command.
  #indexes: number[] = [];
  #replies: (Reply<Answer> | null)[] = [];
  #head = 0;

  push(index: number, reply: Reply<Answer>): void {
    this.#indexes.push(index);
    this.#replies.push(reply);
  }

  /**
   * Removes and returns the reply for the entry at `index`, or returns null if there is none. The replies for
   * earlier entries must have been removed.
   */
  take(index: number): Reply<Answer> | null {
    return this.#indexes[this.#head] === index ? this.#takeFirst() : null;
  }

  /** Moves the replies for all entries up to `index` to `into`, which must have only earlier ones. */
  moveUpTo(index: number, into: ReplyQueue<Answer>): void {
    while ((this.#indexes[this.#head] ?? Number.POSITIVE_INFINITY) <= index)
      into.push(this.#indexes[this.#head] as number, this.#takeFirst());
  }

  /** Refuses all replies. */
  refuse(error: unknown): void {
    for (const reply of this.#replies) reply?.refuse(error);
    this.#clear();
  }

  #takeFirst(): Reply<Answer> {
    const reply = this.#replies[this.#head] as Reply<Answer>;
    this.#replies[this.#head++] = null;
    if (this.#head === this.#replies.length) this.#clear();
    else if (this.#head >= MAX_VACANT && this.#head * 2 >= this.#replies.length) this.#sweep();
    return reply;
  }

  #clear(): void {
    this.#indexes.length = 0;
    this.#replies.length = 0;
    this.#head = 0;
  }

  #sweep(): void {
    this.#indexes.splice(0, this.#head);
    this.#replies.splice(0, this.#head);
    this.#head = 0;
  }
}

/** The number of removed elements at the front that is always tolerated. */
const MAX_VACANT = 256;

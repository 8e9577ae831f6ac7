/**
 * Replies to proposals. Each caller waits at a SimpleQueue of its own, which unlike a Future can be used again.
 *
 * Invariant: a queue is reused only after its caller has got the value. A reply settles once (node/replies.ts), so no
 * late outcome can reach the next caller.
 */

import { SimpleQueue } from "../../threading/index.ts";
import type { ReplySink } from "../node/replies.ts";
import { failure, type Outcome, type ReplyPool } from "../node/reply-pool.ts";

export class ReplyQueue<T> implements ReplySink<T> {
  readonly #queue: SimpleQueue<Outcome<T>> = new SimpleQueue();
  readonly #pool: ReplyPool<ReplyQueue<T>>;

  constructor(pool: ReplyPool<ReplyQueue<T>>) {
    this.#pool = pool;
  }

  setResult(value: T): void {
    this.#queue.put(value);
    // If the queue is still empty, the value went directly to the waiting caller, so the queue can be reused.
    if (this.#queue.empty()) this.#pool.put(this);
  }

  setException(error: unknown): void {
    this.#queue.put(failure(error));
  }

  /** Gets the value, or rejects with the error. */
  outcome(): Promise<T> {
    // A queued failure is a promise that is already marked as handled. `then` derives a new one, so that a caller that
    // ignores the error still gets an unhandled rejection.
    return (this.#queue.empty() ? this.#queue.get() : this.#queue.get().then()) as Promise<T>;
  }
}

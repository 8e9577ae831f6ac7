/** `for await` over a channel, Go's `range`. */

import type { ChannelIterator } from "../runtime/channel-iterator.ts";
import * as scheduler from "../runtime/scheduler.ts";
import { ITERATION, type Waiter, type WaitQueue } from "../runtime/waiter.ts";
import type { Received } from "./directions.ts";

// Local constants for speed; see "Hot paths" in docs/how-it-works.md.
const { completedWith, parkAsync, ready } = scheduler;

/** The part of a channel that its iterator uses. */
interface Receivable<T> {
  readonly recvq: WaitQueue;
  tryRecvOk(): Received<T> | undefined;
}

export class ChanIterator<T> implements ChannelIterator<T> {
  readonly #channel: Receivable<T>;
  #hasReturned = false;
  /** The last wait of `next`. Waits end in their order, so if it has ended, so have the others. */
  #lastWait: Waiter | null = null;

  constructor(channel: Receivable<T>) {
    this.#channel = channel;
  }

  next(): Promise<IteratorResult<T, undefined>> {
    if (this.#hasReturned) return completedWith({ value: undefined, done: true });
    const received = this.#channel.tryRecvOk();
    if (received === undefined) {
      const { recvq } = this.#channel;
      // Until a value comes, the iterator stands in its place, by which `return` finds the waiter.
      const result = parkAsync<IteratorResult<T, undefined>>(recvq, ITERATION, this);
      this.#lastWait = recvq.last;
      return result;
    }
    this.#lastWait = null;
    return completedWith({ value: received.value, done: !received.ok } as IteratorResult<
      T,
      undefined
    >);
  }

  return(): Promise<IteratorResult<T, undefined>> {
    if (this.#lastWait?.queue) this.#endWaits(this.#channel.recvq);
    this.#hasReturned = true;
    return Promise.resolve({ value: undefined, done: true });
  }

  // A `for await` loop has none when it is left, but a stream that reads the channel has, if it is destroyed.
  #endWaits(recvq: WaitQueue): void {
    for (let w = recvq.first; w !== null; ) {
      const { later } = w;
      if (w.value === this) {
        recvq.remove(w);
        w.value = undefined;
        w.ok = false;
        ready(w);
      }
      w = later;
    }
  }

  [Symbol.asyncIterator](): this {
    return this;
  }
}

/**
 * Iteration over a channel of any kind until a context or signal ends: `for await (const job of jobs.until(ctx))`.
 *
 * Invariants:
 * - Leaving the loop early takes no further value and leaves the channel open.
 * - No value is taken once `cancel` has ended.
 *
 * A plain `for await` needs no signal and no second promise for each value. So each kind of channel
 * has a faster iterator for it, built on its own waiters: csp/range.ts and
 * workers/channel/iterator.ts.
 */

import { returned } from "../scheduler/scheduler.ts";
import { type Cancel, CancelSignal, ownCancelSignal, signalOf } from "./cancel.ts";
import { type Listener, listenerOf } from "./cancel-signal.ts";

/** An async iterator that is itself iterable and supports leaving the loop early. */
export interface ChannelIterator<out T> extends AsyncIterator<T, undefined>, AsyncIterable<T> {
  /** Receives the next value. */
  next(): Promise<IteratorResult<T, undefined>>;
  /** Ends the iteration and leaves the channel as it is. */
  return(): Promise<IteratorResult<T, undefined>>;
  [Symbol.asyncIterator](): ChannelIterator<T>;
}

type Received<T> =
  { readonly value: T; readonly ok: true } | { readonly value: undefined; readonly ok: false };

/** The result of an iterator that has ended. */
export const END: IteratorReturnResult<undefined> = { value: undefined, done: true };

/** Aborts when `cancel` does, and when the loop is left. */
export class LoopSignal extends CancelSignal {
  /** This signal, as the argument of a receive. */
  readonly asCancel: Cancel = { [ownCancelSignal]: this } as unknown as Cancel;
  readonly #cancel: CancelSignal;
  readonly #listener: Listener = listenerOf(() => this.fire());
  #left = false;

  constructor(cancel: Cancel) {
    super();
    this.#cancel = signalOf(cancel);
  }

  get aborted(): boolean {
    return this.#left || this.#cancel.aborted;
  }

  get reason(): unknown {
    return this.#left ? END : this.#cancel.reason;
  }

  protected override begin(): void {
    this.#cancel.add(this.#listener);
  }

  protected override end(): void {
    this.#cancel.remove(this.#listener);
  }

  leave(): void {
    this.#left = true;
    this.fire();
    this.end();
  }
}

/**
 * Implements `channel.until(cancel)`.
 *
 * @throws {NotACancelError} if `cancel` is neither an AbortSignal nor has one.
 */
export function iterateUntil<T>(
  channel: { recvOk(cancel: Cancel): Promise<Received<T>> },
  cancel: Cancel,
): ChannelIterator<T> {
  const signal = new LoopSignal(cancel);
  const iterator: ChannelIterator<T> = {
    next: async () => {
      if (signal.aborted) return returned(END);
      try {
        const received = await channel.recvOk(signal.asCancel);
        return received.ok ? { value: received.value, done: false } : END;
      } catch (error) {
        if (error !== signal.reason) throw error;
        return END;
      }
    },
    return: () => {
      signal.leave();
      return Promise.resolve(END);
    },
    [Symbol.asyncIterator]: () => iterator,
  };
  return iterator;
}

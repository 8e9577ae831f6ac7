/**
 * Iteration over a channel: `for await (const job of jobs)`, and `for await (const job of jobs.until(ctx))`,
 * which also ends with a context or signal.
 *
 * Invariants:
 * - Leaving the loop early takes no further value and leaves the channel open.
 * - `until` takes no value once `cancel` has ended.
 */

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
  | { readonly value: T; readonly ok: true }
  | { readonly value: undefined; readonly ok: false };

const END: IteratorReturnResult<undefined> = { value: undefined, done: true };

type Step<T> = IteratorResult<T, undefined>;
type End<T> = (result: () => Step<T>) => void;

/** The option of a receive that keeps the function that can end its wait. */
interface Endable<T> {
  /** Returns a function to call once the wait has ended in another way. */
  readonly parked: (end: End<T>) => () => void;
}

/** An iterator that calls `next` for each value until the loop is left. That ends the waits of `next`. */
export function channelIterator<T>(
  next: (endable: Endable<T>) => Promise<Step<T>>,
): ChannelIterator<T> {
  let left = false;
  const waits = new Set<End<T>>();
  const endable: Endable<T> = {
    parked: (end) => {
      waits.add(end);
      return () => waits.delete(end);
    },
  };
  const iterator: ChannelIterator<T> = {
    next: () => (left ? Promise.resolve(END) : next(endable)),
    return: () => {
      left = true;
      for (const end of waits) end(() => END);
      waits.clear();
      return Promise.resolve(END);
    },
    [Symbol.asyncIterator]: () => iterator,
  };
  return iterator;
}

/** Aborts when `cancel` does, and when the loop is left. */
class LoopSignal extends CancelSignal {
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
  const either = { [ownCancelSignal]: signal } as unknown as Cancel;
  const iterator: ChannelIterator<T> = {
    next: async () => {
      if (signal.aborted) return END;
      try {
        const received = await channel.recvOk(either);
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

/** Async iterators that can be left at any time, over channels and over streams. */

import { type Cancel, CancelSignal, ownCancelSignal, signalOf } from "./cancel.ts";
import { type Listener, listenerOf } from "./cancel-signal.ts";

// ---------------------------------------------------------------------------------------- channels

// Iteration over a channel: `for await (const job of jobs)`, and `for await (const job of jobs.until(ctx))`,
// which also ends with a context or signal.
//
// Invariants:
// - Leaving the loop early takes no further value and leaves the channel open.
// - `until` takes no value once `cancel` has ended.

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

// ----------------------------------------------------------------------------------------- streams

// Iterators over Node and Web streams that can be left at any time. The streams' own iterators put `return` behind a
// pending `next`, so a quiet stream would stay open.
//
// Invariant: `return` releases the stream at once, and a pending `next` then ends without an error.

interface NodeReadable<T> extends AsyncIterable<T> {
  readonly method?: unknown;
  on(event: "error", listener: () => void): unknown;
  destroy(): unknown;
}

/** Returns the function that opens an iterator over `source`; undefined if that is neither kind of stream. */
export function streamOpener<T>(source: unknown): (() => AsyncIterator<T>) | undefined {
  const has = (method: PropertyKey) => typeof Object(source)[method] === "function";
  if (has("getReader")) return () => webIterator(source as ReadableStream<T>);
  const isOfNode = ["pipe", "on", "destroy", Symbol.asyncIterator].every(has);
  return isOfNode ? () => nodeIterator(source as NodeReadable<T>) : undefined;
}

function webIterator<T>(stream: ReadableStream<T>): AsyncIterator<T> {
  const reader = stream.getReader();
  return {
    async next() {
      let step: IteratorResult<T> = END;
      try {
        step = await reader.read();
        return step;
      } finally {
        if (step.done === true) reader.releaseLock();
      }
    },
    async return(reason: unknown) {
      const cancelled = reader.cancel(reason);
      reader.releaseLock();
      await cancelled;
      return END;
    },
  };
}

function nodeIterator<T>(stream: NodeReadable<T>): AsyncIterator<T> {
  const inner = stream[Symbol.asyncIterator]();
  let isLeft = false;
  const endIfLeft = (error: unknown) => (isLeft ? END : Promise.reject(error));
  return {
    next: () => inner.next().catch(endIfLeft),
    async return() {
      isLeft = true;
      // Like Node's own iterator, this spares the socket of a server's request, which the response still needs.
      if ("httpVersion" in stream && typeof stream.method === "string")
        Reflect.set(stream, "socket", null);
      stream.on("error", () => {});
      stream.destroy();
      await inner.return?.();
      return END;
    },
  };
}

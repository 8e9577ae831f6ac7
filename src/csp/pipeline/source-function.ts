/**
 * The source of a `broadcast` that is given as a function of a context.
 *
 * Invariants:
 * - The function is called at most once, and its context ends with the broadcast.
 * - A source that it returns is released, even if it arrives after the broadcast has ended.
 */

import { isThenable } from "../../runtime/goroutines/goroutine.ts";
import type { Parked } from "../../runtime/waits/operation.ts";
import { awaiting } from "../awaiting.ts";
import { type CancelFunc, type Context, withCancel } from "../context/index.ts";
import { go } from "../go.ts";
import { type Reader, readerOf, type Source } from "./source.ts";
import { CLOSED, type Input } from "./stream.ts";
import type { StreamErrors } from "./stream-errors.ts";

/**
 * Opens a source for a `broadcast`. `ctx` ends when the broadcast does. An async function must not
 * return a `Stream`, which it would collect to its end first. Write an async generator, and
 * `yield*` the stream.
 */
export type SourceFunction<T> = (ctx: Context) => Source<T> | PromiseLike<Source<T>>;

export class SourceOpener<T> implements Input {
  #fn: SourceFunction<T> | null;
  readonly #parent: Context;
  #cancel: CancelFunc | null = null;
  /** The function's promise, until its source is read. */
  #opening: Promise<Source<T>> | null = null;
  #reader: Reader<T> | null = null;

  constructor(fn: SourceFunction<T>, parent: Context) {
    this.#fn = fn;
    this.#parent = parent;
  }

  get reasons(): readonly unknown[] | undefined {
    return this.#reader?.reasons;
  }

  /** Calls the function, and waits for its source until `stopped` ends. */
  *open(stopped: Context): Generator<Parked, Reader<T>, unknown> {
    const fn = this.#fn as SourceFunction<T>;
    const [ctx, cancel] = withCancel(this.#parent);
    [this.#fn, this.#cancel] = [null, cancel];
    let source = fn(ctx);
    // A stream has a `then` too.
    if (isThenable(Object(source)) && !(Symbol.asyncIterator in source)) {
      const opening = (this.#opening = Promise.resolve(source));
      try {
        source = yield* awaiting(opening, stopped);
      } catch (error) {
        if (error !== stopped.err()) this.#opening = null;
        throw error;
      }
      this.#opening = null;
    }
    return (this.#reader = readerOf("broadcast", source as Source<T>));
  }

  close(reasons: readonly unknown[], errors: StreamErrors): Iterable<Parked> {
    this.#reader?.errors?.readBy(errors);
    const closing = this.#reader?.close(reasons, errors) ?? CLOSED;
    this.#cancel?.();
    this.#opening?.then(
      (source) => go(release, source, errors),
      (error: unknown) => errors.addLate(error, "read"),
    );
    return closing;
  }
}

function* release<T>(source: Source<T>, errors: StreamErrors): Generator<Parked, void, unknown> {
  try {
    yield* readerOf("broadcast", source).close([], errors);
  } catch (error) {
    errors.addLate(error, "release");
  }
}

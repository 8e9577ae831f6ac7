/**
 * Go's `context.Context`, and the two root contexts.
 *
 * Invariant: `background()` and `todo()` are never cancelled. Their done channel is never closed; Go's is nil, which
 * is the same to a receiver. So `done()` is a channel for every context, and `NEVER` identifies the one that is never
 * closed.
 */

import { chan } from "../csp/chan.ts";
import { type RecvChan } from "../csp/directions.ts";
import { CancelSignal, ownCancelSignal } from "../runtime/cancel.ts";
import { sharedByCopies } from "../runtime/copies.ts";

/**
 * Carries a deadline, a cancellation and values across calls. All functions that block accept it as `cancel` and,
 * once it has ended, throw its `err()`.
 *
 * A class of your own that implements Context may have a method `afterFunc(f): stop`, which contexts derived from it
 * use. Otherwise a goroutine waits for its `done()` as long as a derived context has not ended.
 */
export interface Context {
  /** The time at which it ends, in milliseconds since the Unix epoch; undefined if it has no deadline. */
  deadline(): number | undefined;
  /**
   * A channel that is closed when the context ends; the same at each call. Use it in a select:
   * `cancelled: recv(ctx.done())`.
   */
  done(): RecvChan<never>;
  /** `Canceled` or `DeadlineExceeded` once it has ended; undefined until then. */
  err(): Error | undefined;
  /**
   * The value that `withValue` has stored under `key`, in this context or one above it; undefined if there is none.
   */
  value(key: unknown): unknown;
  /**
   * An AbortSignal that is aborted when the context ends, with `err()` as the reason; the same each time. So a context
   * of this package serves as options, also when it is spread: `fetch(url, ctx)`, `fetch(url, { ...ctx, method })`.
   */
  readonly signal: AbortSignal;
  /** Its name, from the outermost in: `context.Background.WithCancel`. */
  toString(): string;
}

/** The done channel of contexts that are never cancelled. */
export const NEVER: RecvChan<never> = sharedByCopies("never", () => chan<never>());

// Keeps no listeners, since it would never call them.
class NeverSignal extends CancelSignal {
  override readonly aborted = false;
  override readonly reason = undefined;
  override add(): void {}
  override addEventListener(): void {}
  override removeEventListener(): void {}
}

/** The CancelSignal of contexts that are never cancelled. */
export const neverSignal: CancelSignal = new NeverSignal();

let abortSignal: AbortSignal | null = null;

/** The AbortSignal of contexts that are never cancelled. It ignores its listeners. */
export function neverAborted(): AbortSignal {
  if (abortSignal === null) {
    abortSignal = new AbortController().signal;
    abortSignal.addEventListener = () => {};
  }
  return abortSignal;
}

function signalOfClass(this: Context): AbortSignal {
  return Reflect.get(this.constructor.prototype, "signal", this);
}

interface DefinesGetters {
  /** Defines an enumerable getter, in three quarters of the time of `Object.defineProperty`. */
  __defineGetter__(name: string, get: () => unknown): void;
}

/** Repeats the `signal` of the class as an own property, since `{ ...ctx, method }` copies no others. */
export function makeSpreadable(ctx: Context): void {
  (ctx as Context & DefinesGetters).__defineGetter__("signal", signalOfClass);
}

class EmptyContext implements Context {
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
    makeSpreadable(this);
  }

  deadline(): undefined {
    return undefined;
  }

  done(): RecvChan<never> {
    return NEVER;
  }

  err(): undefined {
    return undefined;
  }

  value(): undefined {
    return undefined;
  }

  get signal(): AbortSignal {
    return neverAborted();
  }

  get [ownCancelSignal](): CancelSignal {
    return neverSignal;
  }

  toString(): string {
    return this.#name;
  }
}

const theBackground = new EmptyContext("context.Background");
const theTodo = new EmptyContext("context.TODO");

/** The root of all contexts: never cancelled, without values or a deadline. */
export function background(): Context {
  return theBackground;
}

/** As `background`, for code in which it is not clear yet which context to use. */
export function todo(): Context {
  return theTodo;
}

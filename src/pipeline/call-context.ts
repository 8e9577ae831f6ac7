/**
 * The contexts of the calls of `map` and `retry`. A result may depend on the context of its call, as a Response does on the signal
 * of its `fetch`, so success must not cancel that.
 *
 * Invariants:
 * - A context ends with the caller's context. That of `map` also ends when the calls are cancelled before its result was
 *   handed over, and that of `retry` when its attempt fails or takes too long.
 * - Otherwise it never ends. The caller's context keeps it alive only while something waits for it or listens to its signal.
 */

import { CancelContext } from "../context/cancel-context.ts";
import { expire, MOVABLE_DEADLINE } from "../context/derive.ts";
import { background, Canceled, type Context } from "../context/index.ts";
import { ListenedContext } from "../context/listened-context.ts";
import { asContext, isContext, propagate } from "../context/parents.ts";
import { type Cancel, type CancelSignal, signalOf } from "../runtime/cancel.ts";
import { type ClockTimer, skewMs, wallTime } from "../runtime/clock.ts";
import { keepForResponse } from "../runtime/platform/signal-listeners.ts";
import { isMainThread } from "../runtime/threads.ts";

class LooseContext extends ListenedContext {
  override get isLoose(): boolean {
    return true;
  }

  /** Whether `result` may depend on it: by its signal, by a derived context, or by producing values later. */
  isNeededBy(result: unknown): boolean {
    if (this.hasSignal || this.childContexts !== null) return true;
    return typeof result === "object" && result !== null && Symbol.asyncIterator in result;
  }
}

export class CallContext extends LooseContext {
  readonly #calls: CancelContext;

  constructor(parent: Context, calls: CancelContext) {
    super(parent);
    propagate(this);
    this.#calls = calls;
    this.endWith(calls);
  }

  /** Called when the result belongs to the receiver. */
  handOver(): void {
    this.leaveParent(this.#calls);
  }
}

/** The contexts of one `map`. */
export class CallContexts {
  // Following a parent of another kind takes a goroutine, so only this context does.
  readonly #base: CancelContext;
  /** Ends when the calls are cancelled. */
  readonly all: CancelContext;

  constructor(parent: Context) {
    this.#base = new LooseContext(parent);
    propagate(this.#base);
    this.all = new LooseContext(this.#base);
    propagate(this.all);
  }

  create(): CallContext {
    return new CallContext(this.#base, this.all);
  }

  cancel(cause?: unknown): void {
    this.all.cancelTree(Canceled, cause);
  }
}

/** The context of one attempt of `retry`. */
export class AttemptContext extends LooseContext {
  readonly #timer: ClockTimer | undefined;
  readonly #dueMs: number;
  /** The caller's signal while this context listens to it. To follow a signal for good would leave a listener on it. */
  readonly #signal: CancelSignal | undefined;
  readonly #follow: () => void;

  constructor(cancel: Cancel | undefined, timeoutMs: number) {
    const isParent = cancel !== undefined && isContext(cancel);
    super(isParent ? cancel : background());
    this.#follow = () => {
      if (isParent) propagate(this);
      else if (cancel !== undefined) this.endWith(asContext("retry", cancel) as CancelContext);
    };
    if (this.endSource instanceof CancelContext) this.#follow();
    else if (cancel !== undefined) this.#signal = signalOf(cancel);
    this.#signal?.addEventListener("abort", this.#follow);
    if (this.#signal !== undefined) this.countHolds();
    // On a worker, reading a signal makes it abort if it is due to.
    if (!isMainThread) this.addPoll(() => void this.#signal?.aborted);
    this.holdAlive();
    const isLimited = timeoutMs !== Number.POSITIVE_INFINITY;
    this.#dueMs = isLimited ? wallTime() + timeoutMs : timeoutMs;
    this.#timer = isLimited ? expire(this, timeoutMs) : undefined;
  }

  override deadline(): number | undefined {
    const above = super.deadline();
    // Success stops the timer.
    if (this.#timer === undefined || !(this.#timer.pending || this.hasEnded)) return above;
    return Math.min(above ?? Number.POSITIVE_INFINITY, this.#dueMs + skewMs());
  }

  protected override get hasOwnDeadline(): boolean {
    return true;
  }

  protected override hasOwnValue(key: unknown): boolean {
    return (key === MOVABLE_DEADLINE && this.#timer !== undefined) || super.hasOwnValue(key);
  }

  /** Lifts the timeout, and returns `result`. */
  hasSucceeded<T>(result: T): T {
    this.#timer?.stop();
    this.releaseHold();
    keepForResponse(result, this);
    this.#signal?.removeEventListener("abort", this.#follow);
    if (this.#signal !== undefined && this.isNeededBy(result)) this.#follow();
    return result;
  }

  /** Cancels what the attempt has left running. */
  hasFailed(error: unknown): void {
    this.#signal?.removeEventListener("abort", this.#follow);
    this.cancelTree(Canceled, error);
  }
}

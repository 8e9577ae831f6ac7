/**
 * Cancellation of waits by an AbortSignal, a context (which has a signal) or a timeout.
 *
 * Adding a listener to a platform AbortSignal takes time proportional to the listeners it has, and Node warns
 * about a leak from the eleventh on. Many goroutines may wait under one signal, so they listen to a
 * CancelSignal instead, where adding and removing a listener takes constant time.
 *
 * Invariants:
 * - A wait ends once. Whichever comes first, the wake-up or the cancellation, disarms the other before the
 *   goroutine resumes.
 * - A cancelled wait has left its queue and received nothing.
 * - This package adds at most one listener to an AbortSignal, and removes it when nobody waits.
 * - On abort, listeners are called once, in the order in which they were added.
 */

import { type ClockTimer, startTimer } from "./clock.ts";
import { interrupts, publishInterrupt } from "./diagnostics.ts";
import { describe, type Goroutine } from "./goroutine.ts";
import { awaitTimeout, hasTimeout } from "./platform.ts";
import { asyncWaiter, fail, park, ready } from "./scheduler.ts";
import {
  CALL,
  CALL_FAILURE,
  failureOf,
  type Waiter,
  type WaitQueue,
  type WakeMode,
} from "./waiter.ts";

/** Something that can cancel a wait: an AbortSignal, or an object with a `signal`, such as a Context. */
export type Cancel = AbortSignal | { readonly signal: AbortSignal };

/** The property under which an object such as a Context provides its own CancelSignal. */
export const ownCancelSignal: unique symbol = Symbol("ownCancelSignal");

/** The part of AbortSignal's interface that waits use. */
export abstract class CancelSignal {
  readonly #listeners = new Set<() => void>();

  abstract readonly aborted: boolean;
  abstract readonly reason: unknown;

  addEventListener(_type: "abort", listener: () => void): void {
    if (this.#listeners.size === 0) this.begin();
    this.#listeners.add(listener);
  }

  removeEventListener(_type: "abort", listener: () => void): void {
    if (this.#listeners.delete(listener) && this.#listeners.size === 0) this.end();
  }

  /** Calls all listeners after the signal has aborted. */
  fire(): void {
    for (const listener of this.#listeners) {
      this.#listeners.delete(listener);
      listener();
    }
  }

  /** Called before the first listener is added. */
  protected begin(): void {}
  /** Called after the last listener is removed, unless the signal fired. */
  protected end(): void {}
}

/** The CancelSignal that follows an AbortSignal. */
class Follower extends CancelSignal {
  readonly #signal: AbortSignal;
  readonly #hasTimeout: boolean;
  #stopAwaiting: (() => void) | null = null;
  readonly #onAbort = (): void => {
    this.#stopAwaiting?.();
    this.fire();
  };

  constructor(signal: AbortSignal) {
    super();
    this.#signal = signal;
    this.#hasTimeout = hasTimeout(signal);
  }

  get aborted(): boolean {
    return this.#signal.aborted;
  }

  get reason(): unknown {
    return this.#signal.reason;
  }

  protected override begin(): void {
    this.#signal.addEventListener("abort", this.#onAbort, { once: true });
    if (this.#hasTimeout) this.#stopAwaiting = awaitTimeout();
  }

  protected override end(): void {
    this.#signal.removeEventListener("abort", this.#onAbort);
    this.#stopAwaiting?.();
  }
}

const followers = new WeakMap<AbortSignal, Follower>();

/** The `cancel` argument is neither an AbortSignal nor an object with one. */
export class NotACancelError extends TypeError {
  override readonly name = "NotACancelError";
  constructor(value: unknown) {
    super(`cancel: ${describe(value)} is neither an AbortSignal nor has one as its signal`);
  }
}

/**
 * Returns the CancelSignal of `cancel`.
 *
 * @throws {NotACancelError} if `cancel` is neither an AbortSignal nor has one.
 */
export function signalOf(cancel: Cancel): CancelSignal {
  if (typeof cancel !== "object" || cancel === null) throw new NotACancelError(cancel);
  if (ownCancelSignal in cancel) return cancel[ownCancelSignal] as CancelSignal;
  const signal = "signal" in cancel ? cancel.signal : cancel;
  let follower = followers.get(signal);
  if (follower === undefined) {
    if (typeof signal?.addEventListener !== "function") throw new NotACancelError(cancel);
    follower = new Follower(signal);
    followers.set(signal, follower);
  }
  return follower;
}

/**
 * Makes the parked waiter `w` interruptible. The returned function takes `w` out of its queue and returns
 * true, or returns false if `w` has already been woken. A wake-up calls `disarm`.
 */
function interruptible(w: Waiter, disarm: () => void): (error?: unknown) => boolean {
  const { mode, resume } = w;
  let waiting = true;
  w.mode = CALL;
  w.resume = () => {
    waiting = false;
    disarm();
    w.resume = resume;
    w.mode = w.mode === CALL_FAILURE ? failureOf(mode) : mode;
    ready(w);
  };
  return (error) => {
    const { queue } = w;
    // A waiter without a queue that was never readied belongs to a simulation that has ended.
    if (!waiting || queue === null) return false;
    waiting = false;
    if (interrupts.hasSubscribers) publishInterrupt(w, queue.reason, queue.on.describe(), error);
    queue.remove(w);
    w.mode = mode;
    w.resume = resume;
    return true;
  };
}

/**
 * Fails the parked waiter `w` with the signal's reason if the signal aborts before `w` is woken. `onCancel`
 * runs after `w` has left its queue, for queues that may be able to advance without it.
 */
export function cancelWith(w: Waiter, signal: CancelSignal, onCancel?: () => void): void {
  const abort = () => {
    if (!interrupt(signal.reason)) return;
    onCancel?.();
    fail(w, signal.reason);
  };
  const interrupt = interruptible(w, () => signal.removeEventListener("abort", abort));
  signal.addEventListener("abort", abort);
}

/**
 * Returns a rejected promise if `cancel` has already aborted or is invalid, and undefined if the wait may
 * begin.
 */
export function rejected(cancel: Cancel): Promise<never> | undefined {
  try {
    const signal = signalOf(cancel);
    return signal.aborted ? Promise.reject(signal.reason) : undefined;
  } catch (error) {
    return Promise.reject(error);
  }
}

/** Like `parkAsync`, but `cancel`, which has not aborted yet, can end the wait. */
export function parkCancellable<T>(
  queue: WaitQueue,
  mode: WakeMode,
  value: unknown,
  cancel: Cancel,
  onCancel?: () => void,
): Promise<T> {
  const { waiter, promise } = asyncWaiter<T>(mode);
  waiter.value = value;
  park(waiter, queue);
  cancelWith(waiter, signalOf(cancel), onCancel);
  return promise;
}

/** Wraps the `perform` function of an operation so that `cancel`, if given, can end its wait. */
export function cancellable(
  perform: (g: Goroutine) => boolean,
  cancel: Cancel | undefined,
  onCancel?: () => void,
): (g: Goroutine) => boolean {
  if (cancel === undefined) return perform;
  const signal = signalOf(cancel);
  return (g) => {
    if (signal.aborted) throw signal.reason;
    if (perform(g)) return true;
    cancelWith(g, signal, onCancel);
    return false;
  };
}

/**
 * Resumes the parked waiter `w` with `value` if it is not readied within `timeoutMs` milliseconds.
 * `onTimeout` runs after `w` has left its queue.
 */
export function timeOutWith(
  w: Waiter,
  timeoutMs: number,
  value: unknown,
  onTimeout?: () => void,
): void {
  const timer: ClockTimer = startTimer(timeoutMs, () => {
    if (!interrupt()) return;
    onTimeout?.();
    w.value = value;
    ready(w);
  });
  const interrupt = interruptible(w, () => timer.stop());
}

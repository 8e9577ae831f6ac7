/**
 * A CancelSignal is a cheap substitute for an AbortSignal. Waits listen to one, whether they were given a context or an
 * AbortSignal.
 *
 * Adding a listener to a platform AbortSignal costs more than a whole wait, takes time proportional to the listeners it
 * has, and makes Node warn about a leak from the eleventh on. The listeners of a CancelSignal form a linked list.
 *
 * Invariants:
 * - This package adds at most one listener to an AbortSignal. It removes it when nobody waits, at the latest once the
 *   pending microtasks have run.
 * - On abort, listeners are called once, in the order in which they were added.
 */

import { mustBe } from "../errors/arguments.ts";
import { awaitTimeout, hasTimeout } from "../platform/event-loop.ts";
import { attempt, isolatesRequests } from "../platform/host.ts";
import { afterMicrotasks } from "../platform/tasks.ts";
import { beginCancelBatch, endCancelBatch } from "./cancel-batch.ts";

/** Something that can cancel a wait: an AbortSignal, or an object with a `signal`, such as a Context. */
export type Cancel = AbortSignal | { readonly signal: AbortSignal };

/** The property under which an object such as a Context provides its own CancelSignal. */
export const ownCancelSignal: unique symbol = Symbol("ownCancelSignal");

/** A listener of a CancelSignal. Both links are null unless it is in the signal's list. */
export interface Listener {
  earlier: Listener | null;
  later: Listener | null;
  abort(): void;
}

/** Returns a listener that calls `abort`. */
export function listenerOf(abort: () => void): Listener {
  return { earlier: null, later: null, abort };
}

/** The part of AbortSignal's interface that waits use. */
export abstract class CancelSignal {
  #first: Listener | null = null;
  #last: Listener | null = null;
  #byFunction: Map<() => void, Listener> | null = null;

  abstract readonly aborted: boolean;
  abstract readonly reason: unknown;

  /** The cause of its context, once that has ended; the reason if it belongs to none. */
  get cause(): unknown {
    return this.reason;
  }

  get hasListeners(): boolean {
    return this.#first !== null;
  }

  /** Adds a listener that is in no list. */
  add(listener: Listener): void {
    const last = this.#last;
    if (last === null) {
      this.begin();
      this.#first = listener;
    } else last.later = listener;
    listener.earlier = last;
    this.#last = listener;
  }

  /** Removes a listener, unless it has been called or removed. */
  remove(listener: Listener): void {
    if (listener.earlier === null && listener !== this.#first) return;
    this.#unlink(listener);
    if (this.#first === null) this.end();
  }

  #unlink(listener: Listener): void {
    const { earlier, later } = listener;
    if (earlier === null) this.#first = later;
    else earlier.later = later;
    if (later === null) this.#last = earlier;
    else later.earlier = earlier;
    listener.earlier = null;
    listener.later = null;
  }

  /** Like `add`, at the cost of a look-up. */
  addEventListener(_type: "abort", abort: () => void): void {
    this.#byFunction ??= new Map();
    if (this.#byFunction.has(abort)) return;
    const listener = listenerOf(abort);
    this.#byFunction.set(abort, listener);
    this.add(listener);
  }

  removeEventListener(_type: "abort", abort: () => void): void {
    const listener = this.#byFunction?.get(abort);
    if (listener === undefined) return;
    this.#byFunction?.delete(abort);
    this.remove(listener);
  }

  /** Calls all listeners after the signal has aborted. */
  fire(): void {
    beginCancelBatch();
    try {
      for (let listener = this.#first; listener !== null; listener = this.#first) {
        this.#unlink(listener);
        listener.abort();
      }
    } finally {
      endCancelBatch();
    }
    this.#byFunction = null;
  }

  /** Called before the first listener is added. */
  protected begin(): void {}
  /** Called after the last listener is removed, unless the signal fired. */
  protected end(): void {}
}

/**
 * Suppose that a loop calls `ch.recv(signal)` again and again. Adding and removing the platform's listener for each
 * wait would be slow. So once a signal has lost its last waiter this many times, it counts as busy, and the listener
 * stays until the pending microtasks have run.
 */
const BUSY = 16;

/**
 * Caches the follower that became busy last, until the pending microtasks have run. That saves a look-up in each
 * wait of a loop.
 */
const busy: { follower: Follower | null } = { follower: null };

const platformPrototype: object | undefined = globalThis.AbortSignal?.prototype;
/** The getter of `aborted`. Calling it saves a look-up, which is slow once V8 has seen signals of many shapes. */
// oxlint-disable-next-line typescript/unbound-method -- it is called on a signal.
const isAborted = Object.getOwnPropertyDescriptor(platformPrototype ?? {}, "aborted")?.get;

/** The CancelSignal that follows an AbortSignal. */
class Follower extends CancelSignal {
  readonly #signal: AbortSignal;
  /** False for a signal of a polyfill, a subclass, a mock or another realm. */
  readonly #isPlain: boolean;
  readonly #hasTimeout: boolean;
  #hasWaits = false;
  /** How often the last waiter has left, up to BUSY. At BUSY, the listener stays on the AbortSignal. */
  #ends = 0;
  #stopAwaiting: (() => void) | null = null;
  // Not an arrow function; see src/runtime/README.md.
  readonly #onAbort: () => void = this.#abort.bind(this);

  constructor(signal: AbortSignal) {
    super();
    this.#signal = signal;
    this.#isPlain =
      Object.getPrototypeOf(signal) === platformPrototype && !Object.hasOwn(signal, "aborted");
    this.#hasTimeout = hasTimeout(signal);
  }

  get aborted(): boolean {
    // Another request, such as one that releases a lock, may not touch the signal. Its listener ends the wait instead.
    if (isolatesRequests) return attempt(() => this.#signal.aborted) === true;
    if (this.#isPlain === true && isAborted !== undefined) return isAborted.call(this.#signal);
    return this.#signal.aborted;
  }

  get reason(): unknown {
    return this.#signal.reason;
  }

  follows(cancel: Cancel): boolean {
    return cancel === this.#signal;
  }

  protected override begin(): void {
    this.#hasWaits = true;
    if (this.#ends < BUSY) this.#signal.addEventListener("abort", this.#onAbort, { once: true });
    if (this.#hasTimeout) this.#stopAwaiting = awaitTimeout();
  }

  protected override end(): void {
    this.#hasWaits = false;
    this.#stopAwaiting?.();
    if (this.#ends < BUSY) this.#leave();
  }

  #abort(): void {
    this.#stopAwaiting?.();
    this.fire();
  }

  #leave(): void {
    if (isolatesRequests) {
      attempt(() => this.#signal.removeEventListener("abort", this.#onAbort));
      return;
    }
    if (++this.#ends < BUSY) {
      this.#signal.removeEventListener("abort", this.#onAbort);
      return;
    }
    busy.follower = this;
    afterMicrotasks(() => {
      busy.follower = null;
      // The signal stays busy, since each wait of the loop may take a turn of the event loop.
      this.#ends = BUSY - 1;
      if (!this.#hasWaits) this.#signal.removeEventListener("abort", this.#onAbort);
    });
  }
}

const followers = new WeakMap<object, Follower>();

/** The `cancel` argument is neither an AbortSignal nor an object with one. */
export class NotACancelError extends TypeError {
  override readonly name = "NotACancelError";
  constructor(value: unknown) {
    super(mustBeCancel("the cancel argument", value));
  }
}

/**
 * Returns the CancelSignal of `cancel`.
 *
 * @throws {NotACancelError} if `cancel` is neither an AbortSignal nor has one.
 */
export function signalOf(cancel: Cancel): CancelSignal {
  const { follower } = busy;
  if (follower !== null && follower.follows(cancel)) return follower;
  return (
    (cancel as { [ownCancelSignal]?: CancelSignal } | null)?.[ownCancelSignal] ??
    followers.get(cancel) ??
    followerOf(cancel)
  );
}

function followerOf(cancel: Cancel): Follower {
  if (typeof cancel !== "object" || cancel === null) throw new NotACancelError(cancel);
  const signal = "signal" in cancel ? cancel.signal : cancel;
  let follower = followers.get(signal);
  if (follower === undefined) {
    if (typeof signal?.addEventListener !== "function") throw new NotACancelError(cancel);
    follower = new Follower(signal);
    followers.set(signal, follower);
  }
  return follower;
}

/** Builds the message for a value in place of a context, with a hint for a timeout or for the pair of `withCancel`. */
export function mustBeCancel(subject: string, value: unknown): string {
  let hint = "";
  if (typeof value === "number") hint = "for a timeout, pass AbortSignal.timeout(ms)";
  else if (Array.isArray(value) && typeof value[1] === "function")
    hint = "write const [ctx, cancel] = ...";
  return mustBe(subject, "a context or an AbortSignal", value, hint);
}

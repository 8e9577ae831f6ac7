/**
 * The cases of a select. A generator goroutine can also `yield*` the same object to receive or send.
 *
 * Invariants:
 * - `recv(ch)` and `send(ch, v)` do nothing until they are selected or performed.
 * - A select calls `isReady` on each case, then `complete` on a ready one or `enqueue` on all of them, and nothing else
 *   on this thread runs in between. Other threads do run, however. Suppose that a receive is ready because a second
 *   select waits to send, and that this select also has a case on a shared channel. Another thread may fire that case
 *   first, and `complete` then returns false.
 * - A case is remote if its channel is not under this thread's control, like one in shared memory. A select calls
 *   `attempt` on such a case instead, which checks and completes in one step.
 */

import { nameForCopies } from "../runtime/copies.ts";
import type { Cancel } from "../runtime/waits/cancel.ts";
import { Operation } from "../runtime/waits/operation.ts";
import type { CaseWaiter } from "../runtime/waits/selecting.ts";

const CASE: unique symbol = Symbol.for(nameForCopies("case"));

/** Reports whether `c` is a case, made by this copy of the package or another. */
export function isCase(c: unknown): c is Case<unknown> {
  return (c as { [CASE]?: true } | null | undefined)?.[CASE] === true;
}

/** A select case, made by `recv` or `send`. */
export abstract class Case<T> extends Operation<T> {
  get [CASE](): true {
    return true;
  }

  /**
   * The kind of a remote channel, one that this thread does not own; null for a local channel. A remote case
   * cannot tell whether it is ready without completing.
   */
  get remote(): string | null {
    return null;
  }

  /** Completes the case if it need not wait, and writes the outcome to `into`. */
  attempt(into: CaseResult): boolean {
    return this.isReady() && this.complete(into);
  }

  /** Pass 1: reports whether the case could complete now. */
  abstract isReady(): boolean;
  /**
   * Completes a ready case and writes the outcome to `into`. Returns false if the case is no longer ready.
   */
  abstract complete(into: CaseResult): boolean;
  /**
   * Checks all `cases`, remote ones of the same kind as this one, at a single point in time, and completes
   * one that is ready. Returns its index, or -1 if none is.
   */
  attemptTogether(_cases: readonly Case<unknown>[], into: CaseResult): number {
    return this.attempt(into) ? 0 : -1;
  }
  /**
   * Returns a copy of this case that `cancel` can interrupt in a generator, or null if it needs no special
   * treatment.
   */
  cancellableBy(_cancel: Cancel): Case<T> | null {
    return null;
  }
  /** The value to send; undefined for a receive. */
  abstract readonly value: unknown;
  /** Pass 2: parks the waiter of the select. */
  abstract enqueue(w: CaseWaiter): void;
}

/** The outcome of a completed case. */
export interface CaseResult {
  value: unknown;
  ok: boolean;
}

declare const receives: unique symbol;
declare const settles: unique symbol;
declare const sends: unique symbol;

/** A receive: `recv(ch)`. `yield*` returns the value, or undefined once the channel is closed and drained. */
export interface RecvCase<out T> extends Operation<T | undefined> {
  /** The received type. Exists only at compile time. */
  readonly [receives]: T;
}

/** A wait for a promise or an AbortSignal: `recv(promise)`, `recv(signal)`. It always has a value. */
export interface OneShotCase<out T> extends Operation<T> {
  /** The type of the value. Exists only at compile time. */
  readonly [settles]: T;
}

/** A send: `send(ch, value)`. */
export interface SendCase extends Operation<void> {
  /** Distinguishes a send from a receive at compile time. */
  readonly [sends]: true;
}

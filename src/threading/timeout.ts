/**
 * Waits with a timeout.
 *
 * Invariants:
 * - A timeout is a number of milliseconds; `undefined` and Infinity mean no timeout.
 * - A wait that has timed out has left its queue, and no lock or value was handed to it.
 */

import { timeOutWith } from "../runtime/cancellation/cancel.ts";
import { warnOfObjectAsTimeout } from "../runtime/options.ts";
import { asyncWaiter, fail, park } from "../runtime/scheduler.ts";
import { CALL, VALUE, type Waiter, type WaitQueue } from "../runtime/waiter.ts";
import { ValueError } from "./errors.ts";

/** Reports whether `timeoutMs` means no timeout. */
export function isEndless(timeoutMs: number | undefined): timeoutMs is undefined {
  return timeoutMs === undefined || timeoutMs === Number.POSITIVE_INFINITY;
}

/** Reports whether `timeoutMs` leaves any time to wait. */
export function mayWait(timeoutMs: number): boolean {
  warnOfObjectAsTimeout(timeoutMs);
  return timeoutMs > 0;
}

/**
 * Checks a timeout, with Python's message.
 *
 * @throws {ValueError} if `timeoutMs` is negative or NaN.
 */
export function checkTimeout(timeoutMs: number): void {
  if (timeoutMs >= 0) return;
  throw new ValueError(`'timeout' must be a non-negative number, not ${timeoutMs} ms`);
}

/**
 * Checks the timeout of a lock, with Python's message.
 *
 * @throws {ValueError} if `timeoutMs` is negative or NaN.
 */
export function checkLockTimeout(timeoutMs: number): void {
  if (timeoutMs >= 0) return;
  throw new ValueError(`timeout value must be positive, not ${timeoutMs} ms`);
}

/** Parks the caller. Returns `value`, or `timeoutValue` if nothing woke it in time. */
export function parkFor<T>(
  queue: WaitQueue,
  value: T,
  timeoutMs: number | undefined,
  timeoutValue: T,
): Promise<T> {
  const { waiter, promise } = asyncWaiter<T>(VALUE);
  waiter.value = value;
  park(waiter, queue);
  if (!isEndless(timeoutMs)) timeOutWith(waiter, timeoutMs, timeoutValue);
  return promise;
}

/** Parks the caller with `value`. Throws the result of `timeoutError` if nothing woke it in time. */
export function parkOrThrow<T>(
  queue: WaitQueue,
  value: unknown,
  timeoutMs: number | undefined,
  timeoutError: () => Error,
): Promise<T> {
  const { waiter, promise } = asyncWaiter<T>(VALUE);
  waiter.value = value;
  park(waiter, queue);
  if (!isEndless(timeoutMs)) {
    timeOutWith(waiter, timeoutMs, undefined, () => failNext(waiter, timeoutError));
  }
  return promise;
}

/** Makes the next wake-up of `w` a failure. The error is created only then, since most waits end in time. */
function failNext(w: Waiter, timeoutError: () => Error): void {
  const { mode, resume } = w;
  w.mode = CALL;
  w.resume = () => {
    w.mode = mode;
    w.resume = resume;
    fail(w, timeoutError());
  };
}

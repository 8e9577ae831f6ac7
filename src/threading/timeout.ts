/**
 * Waits with a timeout.
 *
 * Invariants:
 * - A checked timeout is a number of milliseconds; `undefined` and Infinity mean no timeout.
 * - A wait that has timed out has left its queue, and no lock or value was handed to it.
 */

import { requireNumber } from "../runtime/errors/argument-kinds.ts";
import { mustBe } from "../runtime/errors/arguments.ts";
import { setting } from "../runtime/errors/describe.ts";
import { asyncWaiter, fail, park } from "../runtime/scheduler/scheduler.ts";
import { CALL, VALUE, type Waiter, type WaitQueue } from "../runtime/scheduler/waiter.ts";
import { type Duration, durationToMs } from "../runtime/time/temporal.ts";
import { timeOutWith } from "../runtime/waits/cancel.ts";
import { ValueError } from "./errors.ts";

/** Reports whether `timeoutMs` means no timeout. */
export function isEndless(timeoutMs: number | undefined): timeoutMs is undefined {
  return timeoutMs === undefined || timeoutMs === Number.POSITIVE_INFINITY;
}

/** Reports whether `timeoutMs` leaves any time to wait. */
export function mayWait(timeoutMs: number): boolean {
  return timeoutMs > 0;
}

/** Returns a duration in milliseconds, or throws a TypeError. */
export function checkDuration(subject: string, duration: Duration, hint?: string): number {
  const durationMs = durationToMs(subject, duration);
  requireNumber(subject, "a number of milliseconds", durationMs, hint);
  return durationMs;
}

/**
 * Returns a timeout in milliseconds. `subject` is "function: argument".
 *
 * @throws {TypeError} if it is no duration, such as Python's `None` or `blocking`.
 */
export function checkTimeoutType(subject: string, timeout: Duration): number;
export function checkTimeoutType(subject: string, timeout?: Duration): number | undefined;
export function checkTimeoutType(subject: string, timeout?: Duration): number | undefined {
  if (timeout === undefined || typeof timeout === "number") return timeout;
  return checkDuration(subject, timeout, hintFor(timeout));
}

function hintFor(timeoutMs: unknown): string | undefined {
  if (typeof timeoutMs === "boolean")
    return "there is no blocking argument, so pass only the timeout";
  return timeoutMs === null ? "omit it to wait without a limit" : undefined;
}

/**
 * Returns a timeout in milliseconds, or fails with Python's message.
 *
 * @throws {TypeError} if it is no duration.
 * @throws {ValueError} if it is negative or NaN.
 */
export function checkTimeout(subject: string, timeout: Duration): number {
  const timeoutMs = checkTimeoutType(subject, timeout);
  if (!(timeoutMs >= 0))
    throw new ValueError(
      mustBe("'timeout'", "a non-negative number of milliseconds", setting(timeoutMs)),
    );
  return timeoutMs;
}

/**
 * Returns the timeout of a lock in milliseconds, or fails with Python's message.
 *
 * @throws {TypeError} if it is no duration.
 * @throws {ValueError} if it is negative or NaN.
 */
export function checkLockTimeout(subject: string, timeout: Duration): number {
  const timeoutMs = checkTimeoutType(subject, timeout);
  if (!(timeoutMs >= 0))
    throw new ValueError(mustBe("timeout value", "positive", setting(timeoutMs)));
  return timeoutMs;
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

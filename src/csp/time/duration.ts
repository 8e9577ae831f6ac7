/**
 * Checks of durations and intervals, which are numbers of milliseconds.
 *
 * Invariant: functions check before they start, stop or receive anything, so an error changes nothing.
 */

import { describe } from "../../runtime/describe.ts";

/** A duration is not a number of milliseconds. Zero, negative and infinite durations are valid. */
export class DurationError extends RangeError {
  override readonly name = "DurationError";
  constructor(caller: string, durationMs: unknown) {
    super(`${caller}: ${describe(durationMs)} is not a number of milliseconds`);
  }
}

/** An interval is not greater than 0. The message begins as Go's in `time/tick.go`. */
export class IntervalError extends RangeError {
  override readonly name = "IntervalError";
  constructor(caller: string, intervalMs: unknown) {
    super(`non-positive interval for ${caller}: ${describe(intervalMs)} is not more than 0 ms`);
  }
}

/** @throws {DurationError} if `durationMs` is not a number; `caller` is the function that was given it. */
export function checkDuration(caller: string, durationMs: number): void {
  if (typeof durationMs !== "number" || Number.isNaN(durationMs)) {
    throw new DurationError(caller, durationMs);
  }
}

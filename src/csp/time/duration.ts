/**
 * Checks of durations and intervals, which are numbers of milliseconds.
 *
 * Invariant: functions check before they start, stop or receive anything, so an error changes nothing.
 */

import { mustBe } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";

/** A duration is not a number of milliseconds. Zero, negative and infinite durations are valid. */
export class DurationError extends RangeError {
  override readonly name = "DurationError";
  constructor(caller: string, durationMs: unknown) {
    super(mustBe(`${caller}: the duration`, "a number of milliseconds", setting(durationMs)));
  }
}

/** An interval is not greater than 0. The message begins as Go's in `time/tick.go`. */
export class IntervalError extends RangeError {
  override readonly name = "IntervalError";
  constructor(caller: string, intervalMs: unknown) {
    super(
      typeof intervalMs === "number" && intervalMs <= 0
        ? `non-positive interval for ${caller}: ${intervalMs} ms`
        : mustBe(
            `${OUR_NAMES[caller] ?? caller}: the interval`,
            "a number of milliseconds",
            setting(intervalMs),
          ),
    );
  }
}

/** @throws {DurationError} if `durationMs` is not a number; `caller` is the function that was given it. */
export function checkDuration(caller: string, durationMs: number): void {
  if (typeof durationMs !== "number" || Number.isNaN(durationMs)) {
    throw new DurationError(caller, durationMs);
  }
}

/** Our names for the functions that Go's message mentions. */
const OUR_NAMES: Readonly<Record<string, string>> = {
  NewTicker: "newTicker",
  "Ticker.Reset": "Ticker.reset",
};

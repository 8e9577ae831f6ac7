/**
 * Checks of durations and intervals.
 *
 * Invariant: functions check before they start, stop or receive anything, so an error changes nothing.
 */

import { mustBe } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";
import { type Duration, durationToMs } from "../../runtime/time/temporal.ts";

/**
 * A duration is neither a number of milliseconds nor a `Temporal.Duration`. Zero, negative and
 * infinite durations are valid.
 */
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

/**
 * Returns `duration` in milliseconds. `caller` is the function that was given it.
 *
 * @throws {DurationError} if it is no duration.
 */
export function checkDuration(caller: string, duration: Duration): number {
  const ms =
    typeof duration === "number" ? duration : durationToMs(`${caller}: the duration`, duration);
  if (typeof ms !== "number" || Number.isNaN(ms)) throw new DurationError(caller, ms);
  return ms;
}

/**
 * Returns `interval` in milliseconds. `caller` is Go's name of the function that was given it.
 *
 * @throws {IntervalError} if it is not greater than 0.
 */
export function checkInterval(caller: string, interval: Duration): number {
  const ms = durationToMs(`${OUR_NAMES[caller]}: the interval`, interval);
  if (typeof ms !== "number" || !(ms > 0)) throw new IntervalError(caller, ms);
  return ms;
}

/** Our names for the functions that Go's message mentions. */
const OUR_NAMES: Readonly<Record<string, string>> = {
  NewTicker: "newTicker",
  "Ticker.Reset": "Ticker.reset",
};

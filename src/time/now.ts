/**
 * The current time, as Go's `time.Now`.
 *
 * Invariant: it never goes back, even if the system's clock is changed, so the difference of two of its values is a
 * duration. Go's `Time` carries a monotonic reading for the same reason.
 */

import { wallTime } from "../runtime/clock.ts";

/** Returns the milliseconds since the Unix epoch, with a fraction. It is for durations: after a correction of the
 * clock or a sleep of the machine it differs from `Date.now()`. */
export function now(): number {
  return wallTime();
}

/** Returns the milliseconds since `timeMs`, a result of `now`. */
export function since(timeMs: number): number {
  return wallTime() - timeMs;
}

/** Returns the milliseconds until `timeMs`, a time as returned by `now`; negative if it has passed. */
export function until(timeMs: number): number {
  return timeMs - wallTime();
}

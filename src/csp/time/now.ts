/**
 * The current time, as Go's `time.Now`.
 *
 * Go's `Time` holds two readings: the system's clock for dates, and a monotonic one for durations. A JavaScript number
 * holds only one, which must serve both purposes. So `now` is the monotonic clock plus the forward jumps of the
 * system's clock, and `since` subtracts those again. Suppose that the machine sleeps for an hour after `start = now()`.
 * Then `now()` jumps by an hour, so it is still a valid date, but `since(start)` does not count that hour.
 *
 * Invariants:
 * - `now` is never behind `Date.now()`, on whose scale deadlines are.
 * - It never goes back, except when a test replaces `Date.now` or puts it back.
 */

import { warnOfArgument } from "../../runtime/errors/options.ts";
import { warnOnce } from "../../runtime/errors/warnings.ts";
import { isTimeReal, skewMs, wallTime } from "../../runtime/time/clock.ts";
import { untilDate } from "../../runtime/time/date-timer.ts";
import { type Time, timeToMs } from "../../runtime/time/temporal.ts";

/** A step of `now`, after a sleep of the machine or a correction of its clock. */
interface Jump {
  readonly fromMs: number;
  readonly byMs: number;
}

const MAX_JUMPS = 1000;
/** The lead over `Date.now()` that is worth a warning. */
const WARNING_MS = 1000;

/** The latest jumps, the sum of all, and the `Date.now` that has made them. */
let jumps: Jump[] = [];
let jumpedMs = 0;
let dateNow: unknown;
let isUsed = false;

/** `now`, for this package's own timers. */
export function currentTime(): number {
  if (!isTimeReal()) return wallTime();
  const source: unknown = Reflect.get(Date, "now");
  if (source !== dateNow) [dateNow, jumps, jumpedMs] = [source, [], 0];
  const leadMs = skewMs();
  const wallMs = wallTime();
  if (leadMs > jumpedMs) {
    if (jumps.push({ fromMs: wallMs + jumpedMs, byMs: leadMs - jumpedMs }) > MAX_JUMPS)
      jumps.shift();
    jumpedMs = leadMs;
  }
  return wallMs + jumpedMs;
}

/**
 * Returns the milliseconds since the Unix epoch, with a fraction, so round it for Temporal. It normally agrees with
 * `Date.now()`, but never goes backwards. To measure a duration, use `since`: `now() - start` also counts suspends and
 * forward adjustments of the system clock.
 *
 * If the system clock is set back, `now()` stays ahead of `Date.now()`. `withDeadline(ctx, now() + ms)` and
 * `until(ctx.deadline())` then mix the two clocks, so they are off by that difference and print a warning.
 * `withTimeout(ctx, ms)` and `ctx.deadline() - Date.now()` are always right.
 */
export function now(): number {
  isUsed = true;
  return currentTime();
}

/**
 * Returns the milliseconds since `timeMs`. A number must be an earlier result of `now`, and its age
 * ignores suspends and changes of the system clock. A `Date` or a Temporal value counts by the
 * system clock, so pass a timestamp as `new Date(ms)`.
 */
export function since(timeMs: Time): number {
  if (typeof timeMs !== "number") return 0 - untilDate(checkTime("since", timeMs));
  let elapsedMs = currentTime() - timeMs;
  if (jumpedMs === 0 || !isTimeReal()) return elapsedMs;
  for (let at = jumps.length - 1; at >= 0; at--) {
    const { fromMs, byMs } = jumps[at] as Jump;
    if (fromMs < timeMs) break;
    elapsedMs -= byMs;
  }
  return elapsedMs;
}

/**
 * Returns the milliseconds until `timeMs`, which is `-since(timeMs)` for a `Date` or a Temporal
 * value; negative if it has passed.
 */
export function until(timeMs: Time): number {
  if (typeof timeMs !== "number") return untilDate(checkTime("until", timeMs));
  const leftMs = timeMs - currentTime();
  warnIfAhead();
  return leftMs;
}

/**
 * Warns if `now` has been used and is ahead of `Date.now()`. Called where its result may have been passed as a date.
 */
export function warnIfNowIsNoDate(): void {
  if (!isUsed) return;
  currentTime();
  warnIfAhead();
}

function warnIfAhead(): void {
  if (jumpedMs - skewMs() > WARNING_MS && isTimeReal())
    warnOnce(
      "the system's clock was set back, so now() is ahead of Date.now(), and withDeadline(ctx, now() + ms) and until(ctx.deadline()) are off by as much; use withTimeout(ctx, ms) and ctx.deadline() - Date.now()",
      "GOROUTINE_KIT_CLOCK_SET_BACK",
    );
}

// Undefined is the deadline of a context that has none.
function checkTime(caller: string, time: Time): number {
  const ms = timeToMs(`${caller}: the time`, time);
  if (ms === null || (ms !== undefined && Number.isNaN(Number(ms))))
    warnOfArgument(`${caller}: the time`, "a number of milliseconds since the Unix epoch", time);
  return ms;
}

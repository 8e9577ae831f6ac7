/**
 * Adds up the time that has passed on fake timers which are no longer installed.
 *
 * That time leaves the clock together with its timers (clock.ts). But a rate limiter may have earned tokens in it, and the
 * channel of an `after` that a test has made may have become ready, so these two add it back.
 */

import { fakeMs } from "./clock.ts";
import { fakeTimers } from "./platform/host.ts";

/** The last reading, if it was under fake timers. `source` is their `performance`, if they have one. */
let last: { timers: unknown; source: typeof performance | undefined; ms: number } | undefined;
let totalMs = 0;

/** Returns a whole number, whose sum with `now()` never goes back. It counts only the fake timers under which it was called. */
export function earlierFakeMs(): number {
  const ms = fakeMs();
  const source = "clock" in performance ? performance : undefined;
  if (last === undefined && source === undefined && ms === 0) return totalMs;
  const timers = fakeTimers();
  // Clearing all fake timers resets their clock too.
  if (last !== undefined && (timers !== last.timers || source !== last.source || ms < last.ms))
    totalMs += Math.ceil(Math.max(last.ms, last.source?.now() ?? 0)) + 1;
  last = source === undefined && ms === 0 ? undefined : { timers, source, ms };
  return totalMs;
}

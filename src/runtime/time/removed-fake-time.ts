/**
 * Adds up the time that has passed on fake timers which are no longer installed.
 *
 * That time leaves the clock together with its timers (clock.ts). But a rate limiter may have
 * earned tokens in it, the channel of an `after` that a test has made may have become ready, and a
 * thread's `monotonic()` must not go back. So these add it.
 */

import { currentLead, isClockReplaced, nowAsFaked } from "./clock.ts";

/** The two parts of fake time: a fake `performance`, and the clock's lead over it. */
interface FakeTime {
  readonly source: typeof performance | undefined;
  readonly lead: { readonly ms: number } | undefined;
}

const msOn = ({ source, lead }: FakeTime): number => (source?.now() ?? 0) + (lead?.ms ?? 0);

/** The last reading, if it was under fake timers. */
let last: (FakeTime & { readonly ms: number }) | undefined;
let totalMs = 0;

/**
 * Returns a whole number, whose sum with `monotonicNow()` never goes back. It counts only the fake
 * timers under which it was called.
 */
export function removedFakeMs(): number {
  const source = "clock" in performance ? performance : undefined;
  const lead = currentLead();
  const isFake = source !== undefined || lead !== undefined;
  if (last === undefined && !isFake) return totalMs;
  const ms = msOn({ source, lead });
  // Clearing all fake timers resets their clock too.
  if (last !== undefined && (source !== last.source || lead !== last.lead || ms < last.ms))
    totalMs += Math.ceil(Math.max(last.ms, msOn(last))) + 1;
  last = isFake ? { source, lead, ms } : undefined;
  return totalMs;
}

/** Like `nowAsFaked`, plus the removed time. A simulation or a fake `performance` shows only its own time. */
export function nowWithRemovedTime(): number {
  const removedMs = removedFakeMs();
  return isClockReplaced() ? nowAsFaked() : nowAsFaked() + removedMs;
}

/**
 * Temporal's durations and times as arguments.
 *
 * Invariants:
 * - Nothing here names the global `Temporal` or its types. A value is known by its tag, so a
 *   polyfill works, and a host or a compiler without Temporal is not affected.
 * - Any other value passes through unchanged, and the caller checks it as it would a number.
 */

import { mustBe } from "../errors/arguments.ts";
import { temporalTagOf } from "../errors/options.ts";

/** A number of milliseconds, or a `Temporal.Duration` without months or years. A day counts as 24 hours. */
export type Duration = number | { readonly [Symbol.toStringTag]: "Temporal.Duration" };

/** A point in time: milliseconds since the Unix epoch, a `Date`, a `Temporal.Instant` or a `Temporal.ZonedDateTime`. */
export type Time =
  number | Date | { readonly [Symbol.toStringTag]: "Temporal.Instant" | "Temporal.ZonedDateTime" };

/** The options `T`, with a number in place of each duration. */
export type InMs<T> = { [Name in keyof T]: Ms<T[Name]> };
type Ms<T> = T extends readonly [Duration, Duration]
  ? readonly [number, number]
  : Exclude<T, Exclude<Duration, number>>;

/**
 * Returns a duration in milliseconds.
 *
 * @param subject the function and its argument, such as "retry: maxDelayMs".
 * @throws {RangeError} if it has months or years.
 * @throws {TypeError} if it is another kind of Temporal value.
 */
export function durationToMs(subject: string, duration: Duration): number;
export function durationToMs(subject: string, duration?: Duration): number | undefined;
export function durationToMs(subject: string, duration?: Duration): number | undefined {
  return typeof duration === "object" ? fromTemporal(subject, duration) : duration;
}

/**
 * Converts each option whose name ends in "Ms": a duration, or a range of two. If all are numbers,
 * it returns `options` itself.
 */
export function optionsInMs<T>(caller: string, options: T): InMs<T> {
  for (const [name, value] of Object.entries(options ?? {})) {
    if (!name.endsWith("Ms") || typeof value !== "object") continue;
    const toMs = (each: unknown) => fromTemporal(`${caller}: ${name}`, each);
    options = { ...options, [name]: Array.isArray(value) ? value.map(toMs) : toMs(value) };
  }
  return options as InMs<T>;
}

function fromTemporal(subject: string, value: unknown): number {
  const kind = temporalTagOf(value);
  if (kind === undefined) return value as number;
  if (kind !== "Temporal.Duration")
    throw new TypeError(mustBe(subject, "milliseconds or a Temporal.Duration", value));
  const duration = value as Temporal.Duration;
  const unit = duration.years === 0 ? "months" : "years";
  if (duration[unit] !== 0)
    throw new RangeError(
      `${subject} must not have ${unit}, which have no fixed length, but got ${duration.toString()}; use days`,
    );
  // Temporal itself would need a calendar for weeks.
  return duration.with({ weeks: 0, days: duration.days + 7 * duration.weeks }).total("millisecond");
}

/**
 * Returns a time in milliseconds since the Unix epoch.
 *
 * @throws {TypeError} if it is another kind of Temporal value, such as a PlainDateTime, which has no time zone.
 */
export function timeToMs(subject: string, time: Time): number {
  if (typeof time !== "object") return time;
  if (time instanceof Date) return time.getTime();
  const kind = temporalTagOf(time);
  if (kind === undefined) return time as unknown as number;
  if (kind === "Temporal.Instant" || kind === "Temporal.ZonedDateTime")
    return (time as Temporal.Instant).epochMilliseconds;
  const expected = "a point in time, such as a Temporal.Instant or a ZonedDateTime";
  throw new TypeError(mustBe(subject, expected, time));
}

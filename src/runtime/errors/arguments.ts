/**
 * The message for a wrong argument, and the check for integers.
 *
 * Invariant: this file and its imports read no clock and no platform state, so Raft's rules may use it.
 */

import { describe, setting } from "./describe.ts";

/**
 * Builds the message `subject must be expected, but got value; hint`.
 *
 * @param subject the function and its argument, such as "map: limit".
 * @param value is described by its kind. Pass `setting(value)` to quote a string that cannot be a user's data.
 */
export function mustBe(subject: string, expected: string, value: unknown, hint?: string): string {
  return `${subject} must be ${expected}, but got ${describe(value)}${hint ? `; ${hint}` : ""}`;
}

/** Returns whether `value` is an integer within the limits, which are inclusive and default to the safe integers. */
export function isInteger(
  value: unknown,
  min: number = Number.MIN_SAFE_INTEGER,
  max: number = Number.MAX_SAFE_INTEGER,
): boolean {
  return Number.isInteger(value) && (value as number) >= min && (value as number) <= max;
}

/** Builds the message for a value that fails `isInteger`. It mentions a default limit only if the value exceeds it. */
export function mustBeInteger(
  subject: string,
  value: unknown,
  min: number = Number.MIN_SAFE_INTEGER,
  max: number = Number.MAX_SAFE_INTEGER,
  hint?: string,
): string {
  let expected = "an integer";
  if (max < Number.MAX_SAFE_INTEGER || (Number.isInteger(value) && !isInteger(value)))
    expected += ` from ${min} to ${max}`;
  else if (min === 0) expected = "a non-negative integer";
  else if (min === 1) expected = "a positive integer";
  else if (min > Number.MIN_SAFE_INTEGER) expected += ` of at least ${min}`;
  return mustBe(subject, expected, setting(value), hint);
}

/** Throws an error of the class `Failure` unless `value` passes `isInteger`. */
export function requireInteger(
  subject: string,
  value: unknown,
  min?: number,
  max?: number,
  Failure: new (message: string) => Error = RangeError,
): asserts value is number {
  if (!isInteger(value, min, max)) throw new Failure(mustBeInteger(subject, value, min, max));
}

/** Throws a TypeError for null options, which a default parameter does not replace. */
export function requireNonNull(caller: string, options: unknown): void {
  if (options === null)
    throw new TypeError(mustBe(`${caller}: options`, "an object or undefined", options));
}

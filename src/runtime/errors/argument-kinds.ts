/**
 * Checks of the kind of an argument: its type, its methods, or its place in a list of choices.
 *
 * Invariant: a check throws at once if the argument cannot work, even if it would be used only later. An argument that
 * works although it has the wrong type gets a warning.
 */

import { mustBe } from "./arguments.ts";
import { setting } from "./describe.ts";
import {
  checkKnown,
  type Known,
  warnOfAnyExtra,
  warnOfArgument,
  warnUnlessType,
} from "./options.ts";

/** Throws a TypeError unless `isValid`. */
export function requireThat(
  isValid: boolean,
  subject: string,
  expected: string,
  value: unknown,
  hint?: string,
): void {
  if (!isValid) throw new TypeError(mustBe(subject, expected, value, hint));
}

/** Throws a TypeError if the options are missing, and checks them with `checkKnown`. */
export function requireOptions<T>(caller: string, options: T, known: Known<T>): void {
  if (isMissing(options)) throw new TypeError(mustBe(`${caller}: options`, "an object", options));
  checkKnown(caller, options, known);
}

export function isMissing(value: unknown): boolean {
  return value === undefined || value === null;
}

export function hasMethod(value: unknown, name: PropertyKey): boolean {
  return typeof (value as Record<PropertyKey, unknown> | undefined)?.[name] === "function";
}

/** Recognises a context. One in second place need not be a mistake, since `map` passes one to its callback. */
export function hasDeadline(value: unknown): boolean {
  return hasMethod(value, "deadline");
}

/** Warns of each of `values` that is given and has another type. */
export function warnOfTypes(caller: string, type: "number" | "boolean", values: object): void {
  for (const [name, value] of Object.entries(values))
    warnUnlessType(`${caller}: ${name}`, type, value ?? undefined);
}

/** Throws a TypeError if one of `callbacks` is given and is not a function. Its subject is `prefix` and its name. */
export function requireCallbacks(prefix: string, callbacks: object, hint?: string): void {
  for (const [name, fn] of Object.entries(callbacks))
    requireThat(isMissing(fn) || typeof fn === "function", prefix + name, "a function", fn, hint);
}

/** Warns unless `value` is one of `choices`. */
export function warnOfChoice(subject: string, value: unknown, choices: readonly string[]): void {
  if (!choices.includes(value as string))
    warnOfArgument(subject, `"${choices.join('" or "')}"`, setting(value));
}

/** Warns if `extra` is a context or a signal. Any other value may come from a promise or an emitter. */
export function warnOfCancel(caller: string, extra: unknown): void {
  if (hasMethod(extra, "throwIfAborted") || hasDeadline(extra))
    warnOfAnyExtra(caller, extra, "this call cannot be cancelled");
}

/**
 * Throws a TypeError unless `value` is a number. A number that is still a string works, and so only
 * causes a warning.
 */
export function requireNumber(
  subject: string,
  expected: string,
  value: unknown,
  hint?: string,
): void {
  if (typeof value === "number") return;
  const isNumeric = typeof value === "string" && value.trim() !== "" && !Number.isNaN(+value);
  requireThat(isNumeric, subject, expected, setting(value), hint);
  warnOfArgument(subject, expected, setting(value));
}

/** Returns `fn`, or throws a TypeError if it is not a function. */
export function requireFunction<F>(subject: string, fn: F): F {
  requireThat(typeof fn === "function", subject, "a function", fn);
  return fn;
}

/** Returns `value`, or throws a TypeError if it lacks one of `methods`. */
export function requireMethods<T extends object>(
  subject: string,
  expected: string,
  value: T,
  methods: readonly (keyof T)[],
  hint?: string,
): T {
  const missing = methods.filter((name) => !hasMethod(value, name));
  if (missing.length === 0) return value;
  const advice = hint ?? `it lacks ${missing.map(String).join("(), ")}()`;
  throw new TypeError(mustBe(subject, expected, value, advice));
}

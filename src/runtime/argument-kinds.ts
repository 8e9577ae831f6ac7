/**
 * Checks of the kind of an argument: its type, its methods, or its place in a list of choices.
 *
 * Invariant: a check throws only where the call could not go on. A program that may never use the argument gets a warning.
 */

import { mustBe } from "./arguments.ts";
import { setting } from "./describe.ts";
import {
  type Known,
  warnOfAnyExtra,
  warnOfArgument,
  warnOfUnknown,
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

/** Throws a TypeError if the options are missing, and warns of those that are not `known`. */
export function requireOptions<T>(caller: string, options: T, known: Known<T>): void {
  if (isMissing(options)) throw new TypeError(mustBe(`${caller}: options`, "an object", options));
  warnOfUnknown(caller, options, known);
}

export function isMissing(value: unknown): boolean {
  return value === undefined || value === null;
}

export function hasMethod(value: unknown, name: PropertyKey): boolean {
  return typeof (value as Record<PropertyKey, unknown> | undefined)?.[name] === "function";
}

/** A context in second place need not be a mistake, since `map` passes one to its callback. */
export function isContext(value: unknown): boolean {
  return hasMethod(value, "deadline");
}

/** Warns of each of `values` that is given and has another type. */
export function warnOfTypes(
  caller: string,
  type: "number" | "boolean" | "function",
  values: object,
): void {
  for (const [name, value] of Object.entries(values))
    warnUnlessType(`${caller}: ${name}`, type, value ?? undefined);
}

/** Warns unless `value` is one of `choices`. */
export function warnOfChoice(subject: string, value: unknown, choices: readonly string[]): void {
  if (!choices.includes(value as string))
    warnOfArgument(subject, `"${choices.join('" or "')}"`, setting(value));
}

/** Warns if `extra` is a context or a signal. Any other value may come from a promise or an emitter. */
export function warnOfCancel(caller: string, extra: unknown): void {
  if (hasMethod(extra, "throwIfAborted") || isContext(extra))
    warnOfAnyExtra(caller, extra, "this call cannot be cancelled");
}

/** Returns `fn` if it is a function. Otherwise it warns, and returns a function that throws a TypeError. */
export function expectFunction<F>(subject: string, fn: F): F {
  if (typeof fn === "function") return fn;
  warnOfArgument(subject, "a function", fn);
  return (() => requireThat(false, subject, "a function", fn)) as F;
}

/**
 * Returns `value` if it has all `methods`. Otherwise it warns, and returns a view of it whose missing methods throw a
 * TypeError. So a program that never needs them runs, and the callers of the methods need no checks.
 */
export function expectMethods<T extends object>(
  subject: string,
  expected: string,
  value: T,
  methods: readonly (keyof T)[],
  hint?: string,
): T {
  let missing: PropertyKey[];
  try {
    missing = methods.filter((name) => !hasMethod(value, name));
  } catch {
    return value; // a proxy or a getter that is not ready yet
  }
  if (missing.length === 0) return value;
  const advice = hint ?? `it lacks ${missing.join("(), ")}()`;
  warnOfArgument(subject, expected, value, advice);
  return new Proxy({} as T, {
    has: (_, name) => name in Object(value),
    get(_, name) {
      const member: unknown = Object(value)[name];
      if (typeof member === "function") return member.bind(value);
      return missing.includes(name)
        ? () => requireThat(false, subject, expected, value, advice)
        : member;
    },
  });
}

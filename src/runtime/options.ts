/**
 * Warnings about options that a function does not know, and about arguments that can have no effect. To refuse them would
 * break programs, and to ignore them hides a mistake such as `{ retries: 0 }` or `retry(fn, 3)`.
 *
 * Invariants:
 * - Each mistake causes one warning, whatever its values, so a server does not fill its log.
 * - A correct program never warns, even if it uses a function as a callback and so passes it an index or a key.
 */

import { mustBe } from "./arguments.ts";
import { describe, setting } from "./describe.ts";
import { node } from "./platform/host.ts";

/** Limits the number of warnings, in case the names come from data. */
const MAX_WARNINGS = 100;
let warned: Set<string> | undefined;

/** The names of all options of `T`. They are keys rather than a list, so that the compiler reports a missing one. */
export type Known<T> = Record<keyof NonNullable<T>, unknown>;

/**
 * Warns of each own property of `options` that is not in `known`, and if `options` is a primitive, a signal or a function.
 * A function that can be a callback tests `isKeyOfIteration` first.
 */
export function warnOfUnknown<T>(caller: string, options: T, known: Known<T>): void {
  if (options === undefined || options === null) return;
  if (typeof options !== "object" || isSignal(options)) {
    const what = typeof options === "object" ? "signal" : typeof options;
    warnOfIgnored(
      `${caller}: a ${what} has no effect in place of the options, which are ${Object.keys(known).join(", ")}`,
    );
    return;
  }
  for (const name in options) {
    if (!Object.hasOwn(known, name) && Object.hasOwn(options, name))
      warn(caller, options, name, known);
  }
}

function warn(caller: string, options: object, name: string, known: object): void {
  // A user's own context may be passed as options, and its other fields are not misspelt options.
  if ("deadline" in options && "err" in options && "signal" in known) return;
  const text = `${caller}: the option "${name}" is unknown and has no effect; the options are ${Object.keys(known).join(", ")}`;
  warnOnce(text, "GOROUTINE_KIT_UNKNOWN_OPTION");
}

/** The functions that have been passed the index 0. */
let indexed: Set<string> | undefined;

/**
 * Returns whether `args[at]` may be the index or key that a collection passes to its callback, as in
 * `streams.map(fromAsyncIterable)`. Most methods pass the collection next. `Array.from` and the iterator helpers do not,
 * but they always count from 0.
 */
export function isKeyOfIteration(caller: string, args: ArrayLike<unknown>, at: number): boolean {
  if ("forEach" in Object(args[at + 1])) return true;
  if (args[at] === 0) (indexed ??= new Set()).add(caller);
  return typeof args[at] === "number" && indexed?.has(caller) === true;
}

/**
 * Warns if `extra`, which follows the last parameter, is a function, a context, a signal or options. Event emitters pass
 * other values to any callback. Callers first test that `arguments.length` is exactly one too many, which costs nothing
 * and excludes the `forEach` of a Map or Set.
 */
export function warnOfExtra(caller: string, extra: unknown, hint?: string): void {
  if (
    typeof extra === "function" ||
    (typeof extra === "object" &&
      extra !== null &&
      (isSignal(extra) || "signal" in extra || extra.constructor === Object))
  )
    warnOfAnyExtra(caller, extra, hint);
}

/** Like `warnOfExtra` for any value but undefined. It suits constructors, which cannot be callbacks. */
export function warnOfAnyExtra(caller: string, extra: unknown, hint?: string): void {
  if (extra !== undefined && !warned?.has(caller))
    warnOfIgnored(
      `${caller}: an extra argument (${describe(extra)}) has no effect${hint ? `; ${hint}` : ""}`,
      caller,
    );
}

/** Warns with the message of `mustBe`, once for each `subject`, of a wrong argument that must stay accepted. */
export function warnOfArgument(
  subject: string,
  expected: string,
  value: unknown,
  hint?: string,
): void {
  if (!warned?.has(subject)) warnOfIgnored(mustBe(subject, expected, value, hint), subject);
}

/** Warns of a value that is given, but has another type. */
export function warnUnlessType(
  subject: string,
  type: "number" | "boolean" | "string" | "function",
  value: unknown,
  hint?: string,
): void {
  if (value !== undefined && typeof value !== type)
    warnOfArgument(subject, `a ${type}`, type === "function" ? value : setting(value), hint);
}

/** Warns of an argument in the wrong place. */
function warnOfIgnored(text: string, key?: string): void {
  warnOnce(text, "GOROUTINE_KIT_IGNORED_ARGUMENT", key);
}

// Not `instanceof`: it may be a signal of another realm or of a polyfill.
function isSignal(value: object): boolean {
  return "aborted" in value && "addEventListener" in value;
}

/** Emits a warning of the process, unless one with this `key` has been emitted before. */
export function warnOnce(text: string, code: string, key: string = text): void {
  warned ??= new Set();
  if (warned.has(key) || warned.size >= MAX_WARNINGS) return;
  warned.add(key);
  if (node?.emitWarning === undefined) console.warn(text);
  else node.emitWarning(text, { code });
}

/** Lets each mistake cause its warning again. For tests. */
export function forgetWarnings(): void {
  warned = undefined;
}

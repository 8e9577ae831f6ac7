/**
 * Warnings about options that a function does not know, and about a context, a signal or options in the wrong place. To
 * refuse them would break programs, and to ignore them hides a mistake such as `{ retries: 0 }` or `retry(fn, signal)`.
 *
 * Invariant: each function warns of each name once, so a server does not fill its log.
 */

import { node } from "./platform/host.ts";

/** Limits the number of warnings, in case the names come from data. */
const MAX_WARNINGS = 100;
let warned: Set<string> | undefined;

/** Warns of each own property of `options` that is not in `known`, and if `options` is a signal or a function. */
export function warnOfUnknown(caller: string, options: object, known: readonly string[]): void {
  // A function that is used as a callback gets an index or a key here, as in `streams.map(fromAsyncIterable)`.
  if (Object(options) !== options) return;
  if (typeof options === "function" || isSignal(options)) {
    const what = typeof options === "function" ? "function" : "signal";
    warnOfIgnored(
      `${caller}: a ${what} has no effect in place of the options, which are ${known.join(", ")}`,
    );
    return;
  }
  for (const name in options) {
    if (!known.includes(name) && Object.hasOwn(options, name)) warn(caller, options, name, known);
  }
}

function warn(caller: string, options: object, name: string, known: readonly string[]): void {
  // A user's own context may be passed as options, and its other fields are not misspelt options.
  if ("deadline" in options && "err" in options && known.includes("signal")) return;
  const text = `${caller}: the option "${name}" is unknown and has no effect; the options are ${known.join(", ")}`;
  warnOnce(text, "GOROUTINE_KIT_UNKNOWN_OPTION");
}

/**
 * Warns if `extra`, which follows the last parameter, is a context, a signal or options. Other values are no mistake: array
 * methods and event emitters pass them to any callback. Callers test `arguments.length` first, which costs nothing.
 */
export function warnOfExtra(caller: string, extra: unknown): void {
  if (typeof extra !== "object" || extra === null) return;
  if (isSignal(extra) || "signal" in extra || extra.constructor === Object)
    warnOfIgnored(`${caller}: a context, a signal or options after its arguments have no effect`);
}

/** Warns of a context, a signal or options where `goroutine-kit/threading` takes a timeout. */
export function warnOfObjectAsTimeout(timeoutMs: unknown): void {
  if (typeof timeoutMs === "object" && timeoutMs !== null)
    warnOfIgnored(
      "threading: a timeout is a number of milliseconds, not a context, a signal or options",
    );
}

/** Warns of an argument in the wrong place. */
function warnOfIgnored(text: string): void {
  warnOnce(text, "GOROUTINE_KIT_IGNORED_ARGUMENT");
}

// Not `instanceof`: it may be a signal of another realm or of a polyfill.
function isSignal(value: object): boolean {
  return "aborted" in value && "addEventListener" in value;
}

/** Emits a warning of the process, unless one with this text has been emitted before. */
export function warnOnce(text: string, code: string): void {
  warned ??= new Set();
  if (warned.has(text) || warned.size >= MAX_WARNINGS) return;
  warned.add(text);
  if (node?.emitWarning === undefined) console.warn(text);
  else node.emitWarning(text, { code });
}

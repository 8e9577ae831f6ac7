/**
 * Warns of failures that pass for a cancellation, and that the program is therefore likely to ignore.
 *
 * Invariants:
 * - A warning changes neither the exit status nor the result of a simulation.
 * - Each text is printed once.
 */

import {
  endingOf,
  isDueToCancel,
  isSuppressedError,
  judge,
  someCause,
  wrappedBy,
} from "../cancellation/cancel-errors.ts";
import { fullTextOf } from "../error-text.ts";
import { writeReport } from "../platform/output.ts";

/** Limits the warnings of each kind. Their texts come from errors, so there may be any number of different ones. */
const MOST_WARNINGS = 100;
const ofDropped = new Set<string>();
const ofJoined = new Set<string>();

function warn(warned: Set<string>, problem: string, error: unknown, advice: string): void {
  if (warned.size >= MOST_WARNINGS) return;
  const text = `Warning: ${problem}:\n  ${fullTextOf(error)}\n${advice}`;
  if (warned.has(text)) return;
  warned.add(text);
  // Not by `process.emitWarning`, which prints nothing if the process exits at once, as it often does after a shutdown.
  writeReport(text);
}

/** Warns of an error that was dropped as a cancellation, although it may be a failure. */
export function warnOfDropped(error: unknown): void {
  warn(
    ofDropped,
    "errgroup dropped this error as a cancellation, but it may be a failure",
    error,
    "Catch it in its goroutine, or decide with the option isCancellation.",
  );
}

const knownFailures = new WeakSet<object>();

/** Records that `error` is a failure, although it may look like the result of a cancellation, as ECONNRESET does. */
export function noteKnownFailure(error: unknown): void {
  if (Object(error) === error && endingOf(error) === undefined) knownFailures.add(error as object);
}

/** Warns if `error`, in which `errorIs` has found `ending`, joins that with a failure. */
export function warnIfJoined(error: unknown, ending: Error): void {
  if (!joinsFailure(error, ending)) return;
  warn(
    ofJoined,
    "errorIs found a cancellation in an error that also holds a failure",
    error,
    "To ask whether you were cancelled, write errorIs(error, ctx.err()) with the caller's context, never an errgroup's. Handle the errors of a cleanup where they occur.",
  );
}

function joinsFailure(error: unknown, ending: Error): boolean {
  if (!someCause(error, (part) => wrappedBy(part).length > 1)) return false;
  // Node's AbortError wraps the reason of its signal, which other work may throw as it is.
  const reasons = new Set<unknown>([ending]);
  someCause(error, (part) => {
    if (endingOf(part) === endingOf(ending)) for (const each of wrappedBy(part)) reasons.add(each);
    return false;
  });
  // A timeout is a failure only as the error of a cleanup, such as an errgroup's. Elsewhere it may be the caller's own.
  const hasFailedCleanUp = (part: unknown) =>
    isSuppressedError(part) && judge(part.error, [...reasons]) !== "cancellation";
  return (
    !isDueToCancel(error, [...reasons]) ||
    someCause(error, (part) => knownFailures.has(part as object) || hasFailedCleanUp(part))
  );
}

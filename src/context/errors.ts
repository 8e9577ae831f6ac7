/**
 * The errors with which contexts end, and those for wrong arguments.
 *
 * Invariants:
 * - Contexts of this package end with `Canceled` or `DeadlineExceeded` only, so `ctx.err() === Canceled` works as in
 *   Go. The classes are for `instanceof`.
 * - Errors for wrong arguments are thrown before anything was created.
 */

import { sharedByCopies } from "../runtime/copies.ts";
import { describe } from "../runtime/goroutine.ts";
import { afterMicrotasks } from "../runtime/platform/tasks.ts";

/** The class of `Canceled`. */
export class CanceledError extends Error {
  override readonly name = "CanceledError";
  constructor() {
    super("context canceled");
  }
}

/** The class of `DeadlineExceeded`. */
export class DeadlineExceededError extends Error {
  override readonly name = "DeadlineExceededError";
  /** True for all errors that mean "too late", as Go's `Timeout()`. */
  readonly timeout = true;
  constructor() {
    super("context deadline exceeded");
  }
}

/** The result of `err()` after a context was cancelled. */
export const Canceled: CanceledError = sharedByCopies("Canceled", () => new CanceledError());

/** The result of `err()` after a context's deadline has passed. */
export const DeadlineExceeded: DeadlineExceededError = sharedByCopies(
  "DeadlineExceeded",
  () => new DeadlineExceededError(),
);

// One instance serves all contexts, so any stack would mislead. Node's `fetch` writes its own into the reason of its
// signal, by assignment or by `Error.captureStackTrace`. Old engines skip a fixed property silently; new ones throw.
const canFixStack: boolean = (() => {
  try {
    Error.captureStackTrace?.(withoutStack(new Error(), false));
    return true;
  } catch {
    return false;
  }
})();

function withoutStack(error: Error, configurable: boolean): Error {
  Reflect.defineProperty(error, "stack", { get: () => String(error), set() {}, configurable });
  return error;
}

function removeStacks(): void {
  for (const error of [Canceled, DeadlineExceeded]) withoutStack(error, !canFixStack);
}
removeStacks();

let isRemovalDue = false;

/** Removes, after the pending promise jobs, the stacks that users of an aborted signal write into the two errors. */
export function removeStacksSoon(): void {
  if (canFixStack || isRemovalDue) return;
  isRemovalDue = true;
  afterMicrotasks(() => {
    isRemovalDue = false;
    removeStacks();
  });
}

/** The parent of a context is null or undefined. */
export class NilParentError extends TypeError {
  override readonly name = "NilParentError";
  constructor(word: string) {
    super(`${word}: cannot create context from nil parent`);
  }
}

/** The key of a value is null or undefined. */
export class NilKeyError extends TypeError {
  override readonly name = "NilKeyError";
  constructor() {
    super("withValue: nil key");
  }
}

/** A deadline is neither a number of milliseconds nor a Date. */
export class DeadlineError extends RangeError {
  override readonly name = "DeadlineError";
  constructor(word: string, deadline: unknown) {
    const shown = deadline instanceof Date ? "an invalid Date" : describe(deadline);
    super(`${word}: ${shown} is neither a number of milliseconds since the Unix epoch nor a Date`);
  }
}

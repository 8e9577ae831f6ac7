/**
 * Errors that were thrown to a `for await` loop as it was left. The loop throws such an error after
 * a `break`, but ignores it if its body has thrown first, and an iterator cannot tell the two
 * apart. So the error is reported as well, unless it turns up again.
 */

import { someCause } from "../errors/cancel-errors.ts";
import { type Failure, noteFailure, noteHandled } from "./unreported-errors.ts";

let inDoubt: WeakMap<object, Failure> | undefined;

/** Reports `error` like `noteFailure`, unless `noteCaught` gets it first. */
export function noteInDoubt(holder: object, error: unknown, heading: string): void {
  const isObject = Object(error) === error;
  const failure = inDoubt?.get(error as object) ?? { error };
  if (isObject) (inDoubt ??= new WeakMap()).set(error as object, failure);
  noteFailure(holder, failure, heading);
}

/** Records that the program has got `error`, and so the errors that it wraps. */
export function noteCaught(error: unknown): void {
  if (inDoubt === undefined) return;
  someCause(error, (part) => {
    const failure = inDoubt?.get(part as object);
    if (failure !== undefined) noteHandled(failure);
    return false;
  });
}

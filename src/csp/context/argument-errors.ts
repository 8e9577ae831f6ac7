/** The errors for wrong arguments to the functions of this folder. They are thrown before anything was created. */

import { mustBe } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";
import { mustBeCancel } from "../../runtime/waits/cancel-signal.ts";

/** A value that should be a context or an AbortSignal is neither. */
export class NotAContextError extends TypeError {
  override readonly name = "NotAContextError";
  constructor(caller: string, value: unknown) {
    const argument = /^(with|notify)/.test(caller) ? "the parent" : "the argument";
    super(mustBeCancel(`${caller}: ${argument}`, value));
  }
}

/** A function that derives a context or waits for one was given null or undefined in its place. */
export class NilParentError extends TypeError {
  override readonly name = "NilParentError";
  constructor(caller: string) {
    super(`${caller}: cannot create context from nil parent`);
  }
}

/** The key of a value is null or undefined. */
export class NilKeyError extends TypeError {
  override readonly name = "NilKeyError";
  constructor() {
    super("withValue: nil key");
  }
}

/** A deadline is no point in time. */
export class DeadlineError extends RangeError {
  override readonly name = "DeadlineError";
  constructor(caller: string, deadline: unknown) {
    const subject = `${caller}: the deadline`;
    super(
      deadline instanceof Date
        ? `${subject} must be a valid Date, but got an invalid Date`
        : mustBe(
            subject,
            "a Date or a number of milliseconds since the Unix epoch",
            setting(deadline),
          ),
    );
  }
}

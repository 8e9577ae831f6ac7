/** The policies for a buffer whose producer does not wait, and their errors. For events and for `broadcast`. */

import { mustBe } from "../runtime/errors/arguments.ts";
import { setting } from "../runtime/errors/describe.ts";

/**
 * The policy for a value that comes while the buffer is full: drop it (as Go's `signal.Notify` does), drop the
 * oldest value in the buffer (or, without a buffer, the new one), or end with an OverflowError.
 */
export type Overflow = "dropNewest" | "dropOldest" | "fail";

/** A value came while the buffer was full, and `overflow` is "fail". */
export class OverflowError extends Error {
  override readonly name = "OverflowError";
  /** @param event the name of the event; undefined for a value of a `broadcast`. */
  constructor(event: string | symbol | undefined, capacity: number) {
    super(
      event === undefined
        ? `broadcast: a value came while the reader's buffer was full (capacity ${capacity})`
        : `an event ${typeof event === "string" ? JSON.stringify(event) : String(event)} came while its channel was full (capacity ${capacity})`,
    );
  }
}

/** The policy `overflow` is none of the three. */
export class OverflowPolicyError extends TypeError {
  override readonly name = "OverflowPolicyError";
  constructor(overflow: unknown, caller?: string) {
    super(
      mustBe(
        `${caller === undefined ? "" : `${caller}: `}overflow`,
        '"dropNewest", "dropOldest" or "fail"',
        setting(overflow),
      ),
    );
  }
}

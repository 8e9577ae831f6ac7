/**
 * Errors common to all channels, single-threaded and shared, with Go's wording. Where Go panics, the
 * operation throws (or its promise rejects) before anything has changed.
 */

import { mustBe } from "./arguments.ts";
import { setting } from "./describe.ts";

/** Send on a closed channel, or on one that was closed while the sender waited. */
export class SendOnClosedError extends Error {
  override readonly name = "SendOnClosedError";
  constructor() {
    super("send on closed channel");
  }
}

/** The channel is already closed. */
export class CloseOfClosedError extends Error {
  override readonly name = "CloseOfClosedError";
  constructor() {
    super("close of closed channel");
  }
}

/** The capacity is not an integer from 0 to the maximum, which is `MAX_CAPACITY` for `chan`. */
export class CapacityError extends RangeError {
  override readonly name = "CapacityError";
  constructor(capacity: unknown, most: number) {
    super(
      mustBe(
        "makechan: size out of range: capacity",
        `an integer from 0 to ${most}`,
        setting(capacity),
      ),
    );
  }
}

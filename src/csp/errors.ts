/**
 * The errors of channels and select, one class each, worded like Go's.
 *
 * Where Go panics, the operation throws, or rejects if it returns a promise. Nothing has changed by then.
 */

import { mustBe } from "../runtime/errors/arguments.ts";
import { describe } from "../runtime/errors/describe.ts";

export {
  CapacityError,
  CloseOfClosedError,
  SendOnClosedError,
} from "../runtime/errors/channel-errors.ts";

/** Thrown by `close(null)`. */
export class CloseOfNilError extends Error {
  override readonly name = "CloseOfNilError";
  constructor() {
    super("close of nil channel");
  }
}

/** The largest capacity: the maximum length of a JavaScript array. */
export const MAX_CAPACITY = 0xffff_ffff;

/** A channel operation was given something other than a channel. */
export class NotAChannelError extends TypeError {
  override readonly name = "NotAChannelError";
  constructor(operation: string, value: unknown, expected = "a channel") {
    const hint =
      operation === "recv" && describe(value) === "a context" ? "write recv(ctx.done())" : "";
    super(mustBe(`${operation}: the first argument`, expected, value, hint));
  }
}

/** A select case is neither a receive, a send, nor nil. */
export class CaseError extends TypeError {
  override readonly name = "CaseError";
  constructor(key: string, value: unknown) {
    const hint =
      value instanceof Promise || value instanceof AbortSignal
        ? "write recv(promise) or recv(signal), and recv(channel) instead of channel.recv()"
        : "";
    super(
      mustBe(
        `select: case ${JSON.stringify(key)}`,
        "recv(channel), send(channel, value) or null",
        value,
        hint,
      ),
    );
  }
}

/**
 * A `select` combines channels that are coordinated by different systems, such as shared memory and
 * ts-chan. Neither system can stop a case of the other from firing, so the select could perform
 * two.
 */
export class MixedSelectError extends TypeError {
  override readonly name = "MixedSelectError";
  constructor(one: string, other: string) {
    super(
      `select: cannot mix ${one} with ${other}: each kind decides on its own which case fires, so two could; receive from one of them in a separate goroutine`,
    );
  }
}

/** A select has no cases, so it could never continue. */
export class NoCasesError extends Error {
  override readonly name = "NoCasesError";
  constructor() {
    super("select: no cases: it would block forever");
  }
}

/** `go`, or any other call that takes a function to run, was given something else. */
export class NotAFunctionError extends TypeError {
  override readonly name = "NotAFunctionError";
  constructor(caller: string, value: unknown, argument = "fn") {
    const hint = value instanceof Promise ? "pass () => work() instead of work()" : "";
    super(mustBe(`${caller}: ${argument}`, "a function", value, hint));
  }
}

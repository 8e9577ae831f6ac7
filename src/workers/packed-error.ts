/** Thrown values in the bodies of messages. wire/error-parts.ts says what an error keeps. */

import { describe } from "../runtime/describe.ts";
import { appendToStack, makeError, Thrown } from "./wire/error-parts.ts";

/** A thrown value, ready to be put into a slot. */
export type PackedError = Thrown;

/** Packs a thrown value. If it then cannot be put into a slot, use `describeThrown`. */
export function packError(thrown: unknown): PackedError {
  return new Thrown(thrown);
}

/** Packs only the name and message of an error, or the description of another value. */
export function describeThrown(thrown: unknown): PackedError {
  if (!(thrown instanceof Error)) return new Thrown(describe(thrown));
  try {
    return new Thrown(
      makeError("Error", String(thrown.name), String(thrown.message).slice(0, LONGEST_MESSAGE)),
    );
  } catch {
    return new Thrown(describe(thrown)); // a getter has thrown
  }
}

/** Short enough to fit where the whole error did not. */
const LONGEST_MESSAGE = 1000;

/** Unpacks a thrown value. `where` is appended to its stack. */
export function unpackError({ thrown }: PackedError, where: string): unknown {
  if (thrown instanceof Error) appendToStack(thrown, where);
  return thrown;
}

/** Lets a wait that takes a count and a context be called with the context alone, as in `limiter.wait(ctx)`. */

import { type Cancel, ownCancelSignal } from "./cancel-signal.ts";

/**
 * A number, or in its place a context or an AbortSignal. `T` is the type of the argument.
 *
 * Outside a call, TypeScript takes this type for `number`. Subclasses, mocks and wrappers that compute with the count
 * therefore compile, which they would not with a plain union or an overload.
 */
// oxlint-disable-next-line typescript/no-explicit-any -- TypeScript ignores a branch of `any` while T is unknown.
export type CountOrCancel<T> = number | ([T] extends [Cancel] ? any : T & number);

/** Reports whether a wait was given only its `cancel`, in place of its count. */
export function isCancelAlone(count: unknown, cancel: unknown): count is Cancel {
  if (typeof count !== "object" || count === null || cancel !== undefined) return false;
  const signal =
    ownCancelSignal in count ? count[ownCancelSignal] : "signal" in count ? count.signal : count;
  return typeof (signal as AbortSignal | undefined)?.aborted === "boolean";
}

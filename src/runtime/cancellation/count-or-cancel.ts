/** Lets a wait that takes a count and a context be called with the context alone, as in `limiter.wait(ctx)`. */

import { hasMethod, isContext } from "../argument-kinds.ts";
import type { Cancel } from "./cancel-signal.ts";

/**
 * A number, or in its place a context or an AbortSignal. `T` is the type of the argument.
 *
 * Outside a call, TypeScript takes this type for `number`. Subclasses, mocks and wrappers that compute with the count
 * therefore compile, which they would not with a plain union or an overload. `InCall` has its default only in a call,
 * where `unknown` must pass too, since that is what TypeScript infers for the count in `wait(await generic())`.
 *
 * It is a member and not an alias, so that a user's declaration files can spell it out.
 */
export interface CountOrCancel<T, InCall> {
  type:
    | number
    // oxlint-disable-next-line typescript/no-explicit-any -- TypeScript ignores a branch of `any` while T is generic.
    | ([T] extends [Cancel] ? any : [unknown, InCall] extends [T, true] ? any : T & undefined);
}

/**
 * Reports whether a wait was given only its `cancel`, in place of its count. An object such as `{ signal, weight: 5 }`
 * does not qualify, since its other fields would be ignored.
 */
export function isCancelAlone(count: unknown, cancel: unknown): count is Cancel {
  if (typeof count !== "object" || count === null || cancel !== undefined) return false;
  if (isContext(count)) return true;
  const isHolder = "signal" in count && Object.keys(count).every((key) => key === "signal");
  return hasMethod(isHolder ? count.signal : count, "throwIfAborted");
}

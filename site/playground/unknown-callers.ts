/**
 * Counts how often the library could not tell which thread was calling.
 *
 * An RLock, a Condition and a `local` must know that. A browser can always tell only if the goroutines take their steps one
 * at a time. In other orders the library may throw a ThreadIdentityError where Node would go on. The program can catch that
 * error, so it is counted where it is made: in a class between it and its base class.
 */

import { RuntimeError, ThreadIdentityError } from "../../src/threading/errors.ts";

let count = 0;

Object.setPrototypeOf(
  ThreadIdentityError,
  class extends RuntimeError {
    constructor(message: string) {
      super(message);
      count++;
    }
  },
);

export function unknownCallers(): number {
  return count;
}

/** The handles' side of poisoned locks, which is the same for every kind of lock. The steps are in sync/poison.ts. */

import { requireThat } from "../runtime/argument-kinds.ts";
import { isThenable } from "../runtime/goroutine.ts";
import { PoisonedLockError } from "./errors.ts";
import type { Outcome } from "./memory/addresses.ts";
import { ImmediateOp, locationOf, type SharedObject, wordOf } from "./shared-object.ts";
import { IS_POISONED, POISONED, removePoison } from "./sync/poison.ts";

export function isPoisoned(lock: SharedObject): boolean {
  return wordOf(lock, IS_POISONED) === 1;
}

/** @throws {PoisonedLockError} if the poison has refused the request that has ended with `outcome`. */
export function checkAdmitted(lock: SharedObject, outcome: Outcome): void {
  if (outcome === POISONED) throw new PoisonedLockError(lock.describe());
}

/**
 * Implements the method `repair`. It never waits, so one method serves async functions, generators and threads that block.
 *
 * @param tryHold takes the lock despite the poison, if it is free.
 */
export function repairLock<R>(
  lock: SharedObject,
  fix: (() => R) | undefined,
  tryHold: () => Disposable | false,
): R extends PromiseLike<unknown> ? Promise<boolean> | false : boolean;
export function repairLock(
  lock: SharedObject,
  fix: (() => unknown) | undefined,
  tryHold: () => Disposable | false,
): boolean | Promise<boolean> {
  requireThat(fix === undefined || typeof fix === "function", "repair: fix", "a function", fix);
  const held = isPoisoned(lock) && tryHold();
  if (held === false) return false;
  const release = (): void => held[Symbol.dispose]();
  const succeed = (): boolean => {
    const { agent, address } = locationOf(lock);
    new ImmediateOp(agent, address, removePoison).take();
    return true;
  };
  let pending: Promise<boolean> | undefined;
  try {
    if (!isPoisoned(lock)) return false; // another thread has just repaired it
    const result = Object(fix?.());
    // Nothing would run a generator, and the state would count as repaired.
    const isGenerator = Object.prototype.toString.call(result).endsWith("Generator]");
    requireThat(!isGenerator, "repair: fix", "a plain or an async function", fix);
    if (isThenable(result)) pending = Promise.resolve(result).then(succeed).finally(release);
    return pending ?? succeed();
  } finally {
    if (pending === undefined) release();
  }
}

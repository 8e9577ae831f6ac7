/** The handles' side of poisoned locks, which is the same for every kind of lock. The steps are in sync/poison.ts. */

import { requireThat } from "../runtime/errors/argument-kinds.ts";
import { checkKnown } from "../runtime/errors/options.ts";
import { isThenable } from "../runtime/goroutines/goroutine.ts";
import { isolate } from "../runtime/platform/async-context.ts";
import { PoisonedLockError } from "./errors.ts";
import type { Outcome } from "./memory/addresses.ts";
import { ImmediateOp, locationOf, type SharedObject, wordOf } from "./shared-object.ts";
import type { BlockingOp } from "./sync/blocking-op.ts";
import { IS_POISONED, POISONED, removePoison } from "./sync/poison.ts";

export function isPoisoned(lock: SharedObject): boolean {
  return wordOf(lock, IS_POISONED) === 1;
}

/** @throws {PoisonedLockError} if the poison has refused the request that has ended with `outcome`. */
export function checkAdmitted(lock: SharedObject, outcome: Outcome): void {
  if (outcome === POISONED) throw new PoisonedLockError(lock.describe());
}

/** The operation that takes a lock for writing, even if it is poisoned. */
interface Taking {
  readonly op: BlockingOp<Disposable | false>;
  readonly request: () => number;
}

/**
 * Implements the method `repair`. It looks for the poison only once it holds the lock: the present
 * holder may be a thread that is being terminated, a repair that will fail, or a condition's waiter
 * that repairs nothing.
 */
export function repairLock(
  lock: SharedObject,
  taking: Taking,
  fix: () => unknown = () => {},
  options?: { sync: true },
): boolean | Promise<boolean> {
  requireThat(typeof fix === "function", "repair: fix", "a function", fix);
  checkKnown("repair", options, { sync: true });
  return (options?.sync ? repairSync : repairAsync)(lock, taking, fix);
}

async function repairAsync(
  lock: SharedObject,
  { op, request }: Taking,
  fix: () => unknown,
): Promise<boolean> {
  const held = (await op.enter(request())) as Disposable;
  try {
    if (!isPoisoned(lock)) return false;
    await run(fix);
    return markRepaired(lock);
  } finally {
    held[Symbol.dispose]();
  }
}

function repairSync(lock: SharedObject, { op, request }: Taking, fix: () => unknown): boolean {
  const held = op.block("repair", request()) as Disposable;
  try {
    if (!isPoisoned(lock)) return false;
    requireThat(!isThenable(Object(run(fix))), "repair: fix", "synchronous if sync is true", fix);
    return markRepaired(lock);
  } finally {
    held[Symbol.dispose]();
  }
}

function run(fix: () => unknown): unknown {
  const result = isolate(fix);
  // Nothing would run a generator, and the state would count as repaired.
  const isGenerator = Object.prototype.toString.call(result).endsWith("Generator]");
  requireThat(!isGenerator, "repair: fix", "a plain or an async function", fix);
  return result;
}

function markRepaired(lock: SharedObject): true {
  const { agent, address } = locationOf(lock);
  new ImmediateOp(agent, address, removePoison).take();
  return true;
}

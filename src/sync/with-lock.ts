/**
 * `withLock`: runs a function under a lock or a semaphore, for programs that cannot write `using`.
 *
 * Invariant: the lock is released once, when the function has returned or thrown. If the wait is cancelled, the function
 * is not called.
 */

import { NotAFunctionError } from "../csp/errors.ts";
import type { Cancel } from "../runtime/cancel.ts";
import type { Operation, Parked } from "../runtime/operation.ts";
import { warnOfUnknown } from "../runtime/options.ts";
import { WaitQueue } from "../runtime/waiter.ts";
import { callAsync, callSteps, steps } from "./call.ts";
import { NotALockerError } from "./errors.ts";
import {
  ACQUIRING,
  type Acquirable,
  acquire,
  has,
  LOCKING,
  type Lockable,
  lock,
} from "./operations.ts";

/** The options of `withLock`. A context serves as options. */
export interface LockOptions {
  /** The weight to acquire of a semaphore; 1 by default. */
  readonly weight?: number | undefined;
  /** Ends the wait for the lock. */
  readonly signal?: AbortSignal | undefined;
}

type Locked<T> = () => PromiseLike<T> | Generator<Parked, T, unknown> | T;

/** The methods for async functions, which all locks and semaphores have beside their operations. */
interface Methods {
  lock(cancel?: Cancel): Promise<Disposable>;
  acquire(weight?: number, cancel?: Cancel): Promise<Disposable>;
}

/**
 * Calls `fn` while it holds a lock, and returns its result: `await withLock(mutex, () => save(state), ctx)`. In a
 * generator goroutine: `yield* withLock(...)` of `goroutine-kit/gen`.
 *
 * @param locker a Mutex, an RWMutex (for writing), its `rLocker()`, a Semaphore, or one of these shared between threads.
 * @param fn async, a generator function or a plain one.
 * @param options or a context or a signal, which ends the wait: the promise rejects with its reason.
 * @throws {NotALockerError} (like all, as a rejection) if `locker` is none of these.
 * @throws {NotAFunctionError} if `fn` is not a function.
 */
export async function withLock<T>(
  locker: Lockable | Acquirable,
  fn: Locked<T>,
  options?: LockOptions | Cancel,
): Promise<T> {
  const { isSemaphore, weight, cancel } = check(locker, fn, options);
  const methods = locker as unknown as Methods;
  const held = await (isSemaphore ? methods.acquire(weight, cancel) : methods.lock(cancel));
  try {
    return (await callAsync(fn, callers())) as T;
  } finally {
    held[Symbol.dispose]();
  }
}

/** `await withLock(locker, fn)` for generator goroutines. */
export function withLockOperation<T>(
  locker: Lockable | Acquirable,
  fn: Locked<T>,
  options?: LockOptions | Cancel,
): Operation<T> {
  const { isSemaphore, weight, cancel } = check(locker, fn, options);
  return steps(function* () {
    const held: Disposable = isSemaphore
      ? yield* acquire(locker as Acquirable, weight, cancel)
      : yield* lock(locker as Lockable, cancel);
    try {
      return (yield* callSteps(fn, callers())) as T;
    } finally {
      held[Symbol.dispose]();
    }
  });
}

function check(
  locker: unknown,
  fn: unknown,
  options: LockOptions | Cancel = {},
): { isSemaphore: boolean; weight: number | undefined; cancel: Cancel | undefined } {
  const isSemaphore = has(locker, ACQUIRING);
  if (!isSemaphore && !has(locker, LOCKING)) throw new NotALockerError("withLock", locker);
  if (typeof fn !== "function") throw new NotAFunctionError("withLock", fn);
  // A signal or a context; the wait itself refuses what is no object.
  if (!has(options, "weight") && Object(options).constructor !== Object)
    return { isSemaphore, weight: 1, cancel: options as Cancel };
  warnOfUnknown("withLock", options, isSemaphore ? ["weight", "signal"] : ["signal"]);
  const { weight, signal } = options as LockOptions;
  return { isSemaphore, weight, cancel: signal };
}

let queue: WaitQueue | undefined;

/** The queue in which goroutines wait for functions of the other kind. */
function callers(): WaitQueue {
  return (queue ??= new WaitQueue("withLock", { describe: () => "" }));
}

/**
 * `withLock`: runs a function under a lock or a semaphore, for programs that cannot write `using`.
 *
 * Invariant: the lock is released once, when the function has returned or thrown. If the wait is
 * cancelled, the function is not called.
 */

import { mustBe } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";
import { checkKnown, type Known, warnOfExtra } from "../../runtime/errors/options.ts";
import { warnOnce } from "../../runtime/errors/warnings.ts";
import { thrown } from "../../runtime/scheduler/scheduler.ts";
import { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import type { Cancel } from "../../runtime/waits/cancel.ts";
import type { Operation, Parked } from "../../runtime/waits/operation.ts";
import { NotAFunctionError } from "../errors.ts";
import { callAsync, callSteps, steps } from "./call.ts";
import { NotALockerError } from "./errors.ts";
import {
  ACQUIRING,
  ACQUIRING_ASYNC,
  type Acquirable,
  acquireRanked,
  has,
  LOCKING,
  type Lockable,
  lock,
  RANKING,
} from "./operations.ts";
import { RankedQueue } from "./ranked-queue.ts";

/** The options of `withLock`. You can pass a context in place of the options. */
export interface LockOptions {
  /** The weight to acquire of a semaphore; 1 by default. */
  readonly weight?: number | undefined;
  /**
   * The place among the waiters of a Semaphore: higher first, and equals in the order of their
   * arrival. 0 by default, as for `acquire`. Other locks have no priorities.
   */
  readonly priority?: number | undefined;
  /** Ends the wait for the lock. */
  readonly signal?: AbortSignal | undefined;
}

type Locked<T> = () => PromiseLike<T> | Generator<Parked, T, unknown> | T;

/** The methods of locks and semaphores that this file calls. Only a Semaphore has those for priorities. */
interface LockOrSemaphore {
  lock(cancel?: Cancel): Promise<Disposable>;
  acquire(weight?: number, cancel?: Cancel): Promise<Disposable>;
  [ACQUIRING_ASYNC](
    weight: number,
    cancel: Cancel | undefined,
    priority: number,
  ): Promise<Disposable>;
  [RANKING](Queue: typeof WaitQueue): void;
}

/**
 * Calls `fn` while it holds a lock, and returns its result:
 * `await withLock(mutex, () => save(state), ctx)`. Even if the lock is free, `fn` starts
 * asynchronously.
 *
 * @example
 * ```ts
 * const slots = new Semaphore(1);
 * const run = (name: string, priority: number) => withLock(slots, () => console.log(name), { priority });
 * await Promise.all([run("first", 0), run("report", 0), run("urgent", 1)]); // => first, urgent, report
 * ```
 *
 * @param locker a Mutex, an RWMutex (for writing), its `rLocker()`, a Semaphore, one of these
 *   shared between threads, or the `forKey` of a KeyedSemaphore.
 * @param fn async, a generator function or a plain one.
 * @param options an options object, a context or a signal. If the wait is cancelled, the promise
 *   rejects with the reason.
 * @throws {NotALockerError} (as a rejection) if `locker` is none of these.
 */
export async function withLock<T>(
  locker: Lockable | Acquirable,
  fn: Locked<T>,
  options?: LockOptions | Cancel,
): Promise<T> {
  if (arguments.length === 4) warnOfExtra("withLock", arguments[3]);
  let checked: Checked;
  try {
    checked = check(locker, fn, options);
  } catch (error) {
    return thrown(error);
  }
  const { isSemaphore, weight = 1, priority, cancel } = checked;
  const target = locker as unknown as LockOrSemaphore;
  let held: Disposable;
  if (priority) held = await target[ACQUIRING_ASYNC](weight, cancel, priority);
  else held = await (isSemaphore ? target.acquire(weight, cancel) : target.lock(cancel));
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
  if (arguments.length === 4) warnOfExtra("withLock", arguments[3]);
  const { isSemaphore, weight, priority, cancel } = check(locker, fn, options);
  return steps(function* () {
    const held: Disposable = isSemaphore
      ? yield* acquireRanked(locker as Acquirable, weight, cancel, priority)
      : yield* lock(locker as Lockable, cancel);
    try {
      return (yield* callSteps(fn, callers())) as T;
    } finally {
      held[Symbol.dispose]();
    }
  });
}

interface Checked extends Omit<LockOptions, "signal"> {
  readonly isSemaphore: boolean;
  readonly cancel: Cancel | undefined;
}

const LOCK_OPTIONS = { signal: true };
const WEIGHTED_OPTIONS = { weight: true, signal: true };
const RANKED_OPTIONS = { weight: true, priority: true, signal: true } satisfies Known<LockOptions>;

function check(locker: unknown, fn: unknown, options: LockOptions | Cancel | undefined): Checked {
  const isSemaphore = has(locker, ACQUIRING);
  if (!isSemaphore && !has(locker, LOCKING))
    throw new NotALockerError("withLock", locker, "a Semaphore, a Mutex, an RWMutex");
  if (typeof fn !== "function") throw new NotAFunctionError("withLock", fn);
  if (!areOptions(options)) return { isSemaphore, weight: 1, cancel: options };
  const { weight, priority, signal } = options;
  const ranks = has(locker, ACQUIRING_ASYNC);
  checkKnown<Pick<LockOptions, "signal">>(
    "withLock",
    options,
    ranks ? RANKED_OPTIONS : isSemaphore ? WEIGHTED_OPTIONS : LOCK_OPTIONS,
  );
  if (!ranks || priority === undefined) return { isSemaphore, weight, cancel: signal };
  if (typeof priority !== "number" || Number.isNaN(priority)) {
    // Only a warning, because a caller may reuse the options of a `fetch`, whose `priority` is a string.
    warnOnce(
      mustBe("withLock: priority", "a number", setting(priority), "it has no effect"),
      "GOROUTINE_KIT_UNKNOWN_OPTION",
      "withLock: priority",
    );
    return { isSemaphore, weight, cancel: signal };
  }
  if (priority !== 0) (locker as LockOrSemaphore)[RANKING](RankedQueue);
  return { isSemaphore, weight, priority, cancel: signal };
}

/** False for a signal or a context. Also false for a value that is not an object, which the wait itself rejects. */
function areOptions(options: LockOptions | Cancel | undefined): options is LockOptions {
  if (options?.constructor === Object || has(options, "weight")) return true;
  // A browser's TaskSignal has a string as its `priority`.
  return typeof (options as LockOptions | undefined)?.priority === "number";
}

let queue: WaitQueue | undefined;

/** The queue in which an async caller waits for a generator function, or a generator for a promise. */
function callers(): WaitQueue {
  return (queue ??= new WaitQueue("withLock", { describe: () => "" }, "event"));
}

/**
 * Python's `threading.Condition`, shared between OS threads. Its steps are in workers/sync/condition.ts.
 *
 * Invariants:
 * - A thread joins the queue before it releases the lock, so it cannot miss a notification after that.
 * - There are no spurious wake-ups: a wait ends only by a notification or a timeout.
 * - The condition refers to its lock, and the two are sent to other threads together.
 */

import { printWithFields } from "../../runtime/diagnostics/printing.ts";
import { requireThat } from "../../runtime/errors/argument-kinds.ts";
import { mustBe } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";
import { warnOfArgument } from "../../runtime/errors/options.ts";
import { isolate } from "../../runtime/platform/async-context.ts";
import { thrown } from "../../runtime/scheduler/scheduler.ts";
import { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { monotonicNow } from "../../runtime/time/clock.ts";
import { type Duration } from "../../runtime/time/temporal.ts";
import {
  BlockingOp,
  condition,
  ImmediateOp,
  KIND,
  locationOf,
  registerShared,
  SharedLocation,
  SharedObject,
} from "../../workers/index.ts";
import { RuntimeError } from "../errors.ts";
import {
  ACQUIRE_RESTORE,
  ACQUIRE_RESTORE_SYNC,
  type Held,
  IS_OWNED,
  RELEASE_SAVE,
} from "../lockable.ts";
import { isPromiseLike, waitFor } from "../predicate.ts";
import { checkTimeoutType } from "../timeout.ts";
import { SharedLock } from "./shared-lock.ts";
import { CHECK_MAY_BLOCK, SharedLockable } from "./shared-lockable.ts";

/** The address of the lock. */
const LOCK = condition.CONDITION_WORDS;

const plan = { kind: KIND.condition, words: LOCK + 1 };
const onTimeout = () => false;

/** A condition variable: threads that hold its lock wait until another thread notifies them. */
export class SharedCondition extends SharedObject {
  readonly #lock: SharedLockable;
  readonly #waiting: BlockingOp<boolean>;
  readonly #notifying: ImmediateOp;

  static {
    printWithFields(this);
  }

  /**
   * @param lock the lock that guards the shared state. Several conditions may share one. By default the
   *   condition makes a SharedLock of its own. (Python's default is an RLock: `new SharedCondition(new
   *   SharedRLock())`.)
   * @throws {TypeError} if `lock` is neither a SharedLock nor a SharedRLock.
   */
  constructor(lock: SharedLockable | SharedLocation = new SharedLock()) {
    if (!(lock instanceof SharedLockable || lock instanceof SharedLocation)) {
      throw new TypeError(mustBe("SharedCondition: lock", "a SharedLock or a SharedRLock", lock));
    }
    super(lock instanceof SharedLocation ? lock : undefined, {
      ...plan,
      init: (words, at) => {
        words[at + LOCK] = locationOf(lock as SharedLockable).address;
      },
    });
    const { agent, address } = locationOf(this);
    const of = agent.heap.words[address + LOCK] as number;
    // A new condition keeps this reference to its lock. For a received one, `arrive` takes it over.
    agent.handles.refer(of);
    this.#lock =
      lock instanceof SharedLocation ? (agent.handles.arrive(of) as SharedLockable) : lock;
    this.#waiting = new BlockingOp(agent, address, new WaitQueue("Condition.wait", this), {
      step: condition.waitForNotify,
      conclude: () => true,
    });
    this.#notifying = new ImmediateOp(agent, address, condition.notify);
  }

  /** Acquires the lock, waiting while another thread holds it: `using _ = await condition.acquire();` */
  acquire(): Promise<Held>;
  /**
   * Acquires the lock within `timeoutMs` milliseconds, or returns false.
   *
   * @throws {ValueError} (as a rejection) if `timeoutMs` is negative or NaN.
   */
  acquire(timeoutMs: Duration | undefined): Promise<Held | false>;
  acquire(timeoutMs?: Duration): Promise<Held | false> {
    return this.#lock.acquire(timeoutMs);
  }

  /** Like `acquire`, but blocks the calling thread. */
  acquireSync(): Held;
  acquireSync(timeoutMs: Duration | undefined): Held | false;
  acquireSync(timeoutMs?: Duration): Held | false {
    return this.#lock.acquireSync(timeoutMs);
  }

  /** Acquires the lock if that is possible without waiting; returns false otherwise. */
  tryAcquire(): Held | false {
    return this.#lock.tryAcquire();
  }

  /**
   * Releases the lock.
   *
   * @throws {RuntimeError} if it is not held.
   */
  release(): void {
    this.#lock.release();
  }

  /** Reports whether the lock is held. */
  locked(): boolean {
    return this.#lock.locked();
  }

  /** Makes the lock usable again after a thread has died while it held it; see {@link SharedLockable.repair}. */
  repair(fix?: () => unknown): Promise<boolean>;
  /** Like `repair(fix)`, but blocks the thread while it waits. `fix` must be synchronous. */
  repair(fix: (() => unknown) | undefined, options: { sync: true }): boolean;
  repair(fix?: () => unknown, options?: { sync: true }): boolean | Promise<boolean> {
    return options === undefined ? this.#lock.repair(fix) : this.#lock.repair(fix, options);
  }

  /**
   * Releases the lock, waits for a notification for at most `timeoutMs` milliseconds, and acquires the lock
   * again, however long that takes. Returns whether it was notified.
   *
   * @throws {RuntimeError} (as a rejection) if the lock is not held.
   * @throws {PoisonedLockError} (as a rejection) if a thread has died meanwhile while it held the
   *   lock. The lock is acquired again then too, so release it before you call `repair`.
   */
  async wait(timeoutMs?: Duration): Promise<boolean> {
    try {
      timeoutMs = checkTimeoutType("SharedCondition.wait: timeoutMs", timeoutMs);
      const release = this.#makeRelease();
      const limits = { timeoutMs, onTimeout, queued: release };
      try {
        return await this.#waiting.enter(this.#waiting.request(), limits);
      } finally {
        if (release.depth > 0) await this.#lock[ACQUIRE_RESTORE](release.depth);
      }
    } catch (error) {
      return thrown(error);
    }
  }

  /**
   * Like `wait`, but blocks the calling thread.
   *
   * @throws {RuntimeError} if the lock is not held.
   */
  waitSync(timeoutMs?: Duration): boolean {
    timeoutMs = checkTimeoutType("SharedCondition.waitSync: timeoutMs", timeoutMs);
    const release = this.#makeRelease();
    this.#lock[CHECK_MAY_BLOCK]("waitSync");
    const limits = { timeoutMs, onTimeout, queued: release };
    try {
      return this.#waiting.block("waitSync", this.#waiting.request(), limits);
    } finally {
      if (release.depth > 0) this.#lock[ACQUIRE_RESTORE_SYNC](release.depth);
    }
  }

  /** Returns a function that releases the lock and stores in `depth` how often it was acquired, at first 0. */
  #makeRelease(): (() => void) & { depth: number } {
    if (!this.#lock[IS_OWNED]()) throw new RuntimeError("cannot wait on un-acquired lock");
    const release = () => {
      release.depth = this.#lock[RELEASE_SAVE]();
    };
    release.depth = 0;
    return release;
  }

  /**
   * Waits until `predicate` returns a truthy value, or a promise of one, for at most `timeoutMs` milliseconds.
   * Returns its last value. The predicate is called with the lock held: at once, and after each notification.
   *
   * @throws {RuntimeError} (as a rejection) if the lock is not held and the predicate is not true.
   */
  waitFor<T>(
    predicate: () => T,
    timeoutMs: Duration = Number.POSITIVE_INFINITY,
  ): Promise<Awaited<T>> {
    return waitFor(this, predicate, timeoutMs);
  }

  /**
   * Like `waitFor`, but blocks the calling thread.
   *
   * @throws {TypeError} if the predicate returns a promise, which a blocked thread cannot await.
   */
  waitForSync<T>(predicate: () => T, timeoutMs: Duration = Number.POSITIVE_INFINITY): T {
    requireThat(typeof predicate === "function", "waitForSync: predicate", "a function", predicate);
    timeoutMs = checkTimeoutType("waitForSync: timeoutMs", timeoutMs);
    const endMs = monotonicNow() + Number(timeoutMs);
    let result = isolate(predicate);
    for (let leftMs = timeoutMs; !result; leftMs = endMs - monotonicNow()) {
      this.waitSync(leftMs);
      result = isolate(predicate);
      if (endMs - monotonicNow() <= 0) break;
    }
    if (!isPromiseLike(result)) return result;
    throw new TypeError(
      "waitForSync: predicate must be synchronous, but got a promise from it; await waitFor instead",
    );
  }

  /**
   * Wakes the `n` threads that have waited longest, or all if there are fewer. They resume one after another,
   * once the caller has released the lock.
   *
   * @throws {RuntimeError} if the lock is not held.
   */
  notify(n = 1): void {
    if (typeof n !== "number") warnOfArgument("SharedCondition.notify: n", "a number", setting(n));
    if (!this.#lock[IS_OWNED]()) throw new RuntimeError("cannot notify on un-acquired lock");
    if (n > 0) this.#notifying.take(0, Math.min(Math.ceil(n), condition.ALL));
  }

  /**
   * Wakes all waiting threads.
   *
   * @throws {RuntimeError} if the lock is not held.
   */
  notifyAll(): void {
    this.notify(condition.ALL);
  }

  override toString(): string {
    return `<SharedCondition(${this.#lock.toString()})>`;
  }

  override describe(): string {
    return `shared condition ${locationOf(this).address}`;
  }
}

registerShared(
  plan,
  (at) => new SharedCondition(at),
  (agent, address) => agent.handles.drop(agent.heap.words[address + LOCK] as number),
);

/**
 * Go's sync.Mutex, shared between threads. Its algorithm is in workers/sync/mutex.ts.
 *
 * Invariants:
 * - Goroutines wait for it only while it is locked, and it stays locked while it is handed over.
 * - It belongs to no goroutine: one may lock it and another unlock it, on any thread, as in Go. Only if a
 *   thread dies does it matter which thread locked it.
 */

import { printAs } from "../../../runtime/diagnostics/printing.ts";
import { warnOfCancel } from "../../../runtime/errors/argument-kinds.ts";
import { WaitQueue } from "../../../runtime/scheduler/waiter.ts";
import type { Cancel } from "../../../runtime/waits/cancel.ts";
import type { Operation } from "../../../runtime/waits/operation.ts";
import {
  BlockingOp,
  checkAdmitted,
  DESPITE_POISON,
  DONE,
  ImmediateOp,
  isPoisoned,
  KIND,
  locationOf,
  mutex,
  registerShared,
  repairLock,
  type SharedLocation,
  SharedObject,
  wordOf,
} from "../../../workers/index.ts";
import { UnlockOfUnlockedMutexError } from "../../sync/errors.ts";
import { Guard } from "../../sync/guard.ts";
import { LOCKING, type Lockable } from "../../sync/operations.ts";

/** A SharedMutex, a SharedRWMutex (for writing), or the `rLocker()` of one. */
export interface SharedLocker extends Lockable {
  /** Locks if that is possible without waiting. Returns whether it did. */
  tryLock(): boolean;
  /** Locks; waits until that is possible. */
  lock(cancel?: Cancel): Promise<Guard>;
  /** Locks; blocks the thread until that is possible. */
  lockSync(): Guard;
  /** Unlocks, and hands the lock to the goroutine that has waited longest. */
  unlock(): void;
  /** Makes the lock usable again after a thread has died while it held it; see {@link SharedMutex.repair}. */
  repair(fix?: () => unknown): Promise<boolean>;
  /** Like `repair(fix)`, but blocks the thread while it waits. `fix` must be synchronous. */
  repair(fix: (() => unknown) | undefined, options: { sync: true }): boolean;
  /** Its name in reports. */
  describe(): string;
}

export const LOCKING_DESPITE_POISON: unique symbol = Symbol("locking despite poison");

/**
 * The operation that takes a locker even if it is poisoned. A repair uses it, and so does a
 * SharedCond after a wait.
 */
export interface Relocking {
  readonly op: BlockingOp<Guard>;
  readonly request: () => number;
}

const plan = { kind: KIND.mutex, words: mutex.MUTEX_WORDS };

/**
 * A mutual exclusion lock for goroutines of all threads. Pass it to them as an argument or through a shared
 * channel. It is fair: goroutines get it in the order in which they came, whatever their thread.
 *
 * If a thread dies while it holds the mutex, as when `until` terminates it, the mutex
 * is *poisoned*: every way to lock it throws a PoisonedLockError until {@link SharedMutex.repair}
 * has succeeded.
 */
export class SharedMutex extends SharedObject implements SharedLocker {
  readonly #locking: BlockingOp<Guard>;
  readonly #unlocking: ImmediateOp;
  readonly #thread: number;

  static {
    printAs(this, (lock) => `SharedMutex { locked: ${wordOf(lock, mutex.OWNER) !== 0} }`);
  }

  /** @param at internal: the location of an existing SharedMutex. */
  constructor(at?: SharedLocation) {
    super(at, plan);
    const { agent, address } = locationOf(this);
    this.#thread = agent.thread.threadNumber;
    this.#locking = new BlockingOp(agent, address, new WaitQueue("sync.Mutex.Lock", this), {
      step: mutex.lockMutex,
      conclude: (outcome) => {
        checkAdmitted(this, outcome);
        return new Guard(this);
      },
    });
    this.#unlocking = new ImmediateOp(agent, address, mutex.unlockMutex);
  }

  #request(amount = 0): number {
    return this.#locking.request(this.#thread, amount);
  }

  /** Locks if that is possible without waiting. Returns whether it did. */
  tryLock(): boolean {
    return this.#locking.tryNow(this.#request(), () => null) !== null;
  }

  /**
   * Locks; waits until that is possible. The guard unlocks when it is disposed of (`using guard = await
   * mutex.lock()`); otherwise call `unlock`.
   *
   * @param cancel ends the wait: the promise rejects with the signal's reason, and the lock is not held.
   * @throws {PoisonedLockError} (as a rejection) if a thread has died while it held the lock; see `repair`.
   */
  lock(cancel?: Cancel): Promise<Guard> {
    return this.#locking.enter(this.#request(), { cancel });
  }

  /**
   * Locks; blocks the thread until that is possible. If a goroutine of the same thread holds the lock, it
   * cannot run to unlock it: a deadlock. So use this only on threads whose goroutines never hold the lock
   * across an `await`.
   */
  lockSync(): Guard {
    if (arguments.length === 1) warnOfCancel("SharedMutex.lockSync", arguments[0]);
    return this.#locking.block("lockSync", this.#request());
  }

  /**
   * Unlocks, and hands the lock to the goroutine that has waited longest. Any goroutine of any thread may
   * call it.
   *
   * @throws {UnlockOfUnlockedMutexError} if it is not locked.
   */
  unlock(): void {
    if (this.#unlocking.take() !== DONE) throw new UnlockOfUnlockedMutexError();
  }

  /** Whether the mutex is poisoned: a thread has died while it held it, and no `repair` has succeeded since. */
  get ownerDied(): boolean {
    return isPoisoned(this);
  }

  /**
   * Makes a poisoned lock usable again. It waits for the lock, calls and awaits `fix` to restore
   * the guarded state, removes the poison, releases the lock and returns true. If the lock is not
   * poisoned once it is held, as after another repair, it returns false without calling `fix`. If
   * `fix` fails, the lock stays poisoned, and the error is passed on. Omit `fix` if the state needs
   * no change. Release the lock first if you hold it.
   */
  repair(fix?: () => unknown): Promise<boolean>;
  /** Like `repair(fix)`, but blocks the thread while it waits. `fix` must be synchronous. */
  repair(fix: (() => unknown) | undefined, options: { sync: true }): boolean;
  repair(fix?: () => unknown, options?: { sync: true }): boolean | Promise<boolean> {
    return repairLock(this, this[LOCKING_DESPITE_POISON](), fix, options);
  }

  /** @internal */
  [LOCKING_DESPITE_POISON](): Relocking {
    return { op: this.#locking, request: () => this.#request(DESPITE_POISON) };
  }

  describe(): string {
    return `shared mutex ${locationOf(this).address}`;
  }

  [LOCKING](cancel?: Cancel): Operation<Guard> {
    return this.#locking.operation(() => this.#request(), { cancel });
  }
}

registerShared(plan, (at) => new SharedMutex(at));

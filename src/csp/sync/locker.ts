/**
 * Go's sync.Locker: what all locks have in common.
 *
 * Invariants:
 * - Locks are handed over in FIFO order: `unlock` passes the lock to the goroutine that has waited longest,
 *   and no other can take it in between. Go's Mutex does so in starvation mode only. Otherwise it lets
 *   running goroutines take the lock first, which saves a thread switch; on a single thread there is none to
 *   save.
 * - `tryLock` returns false while a goroutine is waiting.
 * - A waiter stores the result of its wait from the start, so handing over the lock only has to wake it.
 */

import { BRAND, type Brand, nameForCopies, thisCopy } from "../../runtime/copies.ts";
import { locks } from "../../runtime/scheduler/observer.ts";
import {
  park,
  parkAsync,
  postponedPromise,
  proceed,
  ready,
} from "../../runtime/scheduler/scheduler.ts";
import { VALUE, type WaitedOn, type Waiter, WaitQueue } from "../../runtime/scheduler/waiter.ts";
import {
  type Cancel,
  cancellable,
  parkCancellable,
  rejectionIfAborted,
} from "../../runtime/waits/cancel.ts";
import { type Operation, operation } from "../../runtime/waits/operation.ts";
import { Guard } from "./guard.ts";
import { has, LOCKING } from "./operations.ts";

/** The name of the method with which a Cond makes a woken goroutine lock again. */
export const RELOCKING: unique symbol = Symbol.for(nameForCopies("relock"));

/** A lock: a Mutex, an RWMutex (for writing), or the `rLocker()` of an RWMutex. */
export abstract class Locker implements WaitedOn {
  /** The goroutines waiting to lock. */
  protected readonly waiters: WaitQueue;
  readonly #locking: Operation<Guard> = operation((g) => {
    g.value = new Guard(this);
    if (this.tryLock()) return true;
    park(g, this.waiters);
    locks.watch?.requested(g);
    return false;
  });

  /** @param reason Go's wait reason, for reports. */
  constructor(reason: string) {
    this.waiters = new WaitQueue(reason, this);
  }

  /** Locks if that is possible without waiting. Returns whether it succeeded. */
  abstract tryLock(): boolean;

  /** Unlocks, and hands the lock to the goroutine that has waited longest. Any goroutine may call it, as in Go. */
  abstract unlock(): void;

  /** Returns the lock's name for reports. */
  abstract describe(): string;

  /**
   * Locks, waiting until the lock is available. The guard unlocks when it is disposed of (`using guard =
   * await mutex.lock()`); otherwise call `unlock`.
   *
   * @param cancel ends the wait: the promise rejects with its reason, and the lock is not held.
   */
  lock(cancel?: Cancel): Promise<Guard> {
    const refused = cancel !== undefined && rejectionIfAborted(cancel);
    if (refused) return refused;
    if (this.tryLock()) return proceed() ? Guard.resolved(this) : postponedPromise(new Guard(this));
    const granted: Promise<Guard> =
      cancel === undefined
        ? parkAsync(this.waiters, VALUE, new Guard(this))
        : parkCancellable(this.waiters, VALUE, new Guard(this), cancel, () => this.abandoned());
    locks.watch?.requested(this.waiters.last as Waiter);
    return granted;
  }

  get [BRAND](): Brand {
    return thisCopy;
  }

  [LOCKING](cancel?: Cancel): Operation<Guard> {
    if (cancel === undefined) return this.#locking;
    const perform = cancellable(
      (g) => this.#locking.perform(g),
      cancel,
      () => this.abandoned(),
    );
    return operation(perform);
  }

  /** Locks on behalf of `w`, which is not parked: wakes it, or parks it until it has the lock. */
  [RELOCKING](w: Waiter): void {
    if (!this.tryLock()) return park(w, this.waiters);
    locks.watch?.takenFor(this.whole, w);
    ready(w);
  }

  /** @internal */
  blocker(): object {
    return this;
  }

  /** The lock whose holders this one shares. @internal */
  protected get whole(): Locker {
    return this;
  }

  /** Called after a wait was cancelled, since that may unblock others. */
  protected abandoned(): void {}
}

/** Wakes `w`, which now holds `lock`. */
export function handOver(lock: Locker, w: Waiter): void {
  locks.watch?.taken(lock, w);
  ready(w);
}

/** Reports whether `value` is a Locker, made by this copy of the package or another. */
export function isLocker(value: unknown): value is Locker {
  return has(value, RELOCKING);
}

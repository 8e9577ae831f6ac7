/**
 * Go's sync.Cond.
 *
 * Invariants:
 * - A goroutine holds the Locker before and after it waits, however the wait ends.
 * - `signal` wakes the goroutine that has waited longest, never one that started to wait after the call.
 * - A woken goroutine moves to the Locker's queue and resumes once it has the lock. So a broadcast does not
 *   wake goroutines only for them to block on the lock.
 */

import { BRAND, type Brand, thisCopy } from "../../runtime/copies.ts";
import { locks } from "../../runtime/scheduler/observer.ts";
import { asyncWaiter, park, ready, rejected } from "../../runtime/scheduler/scheduler.ts";
import { nextWaitedOnId } from "../../runtime/scheduler/wait-registry.ts";
import {
  CALL_FAILURE,
  failureOf,
  INTERCEPTED,
  type Interceptor,
  VALUE,
  type WaitedOn,
  Waiter,
  WaitQueue,
} from "../../runtime/scheduler/waiter.ts";
import {
  type Cancel,
  type CancelSignal,
  cancelWith,
  rejectionIfAborted,
  signalOf,
} from "../../runtime/waits/cancel.ts";
import { type Operation, operation } from "../../runtime/waits/operation.ts";
import { NotALockerError } from "./errors.ts";
import { isLocker, type Locker, RELOCKING } from "./locker.ts";
import { WAITING } from "./operations.ts";

/**
 * A condition variable: a place to wait until another goroutine has changed some shared state.
 *
 * @example
 * ```ts
 * const cond = new Cond(new Mutex());
 * let ready = false;
 * go(async () => {
 *   using _ = await cond.L.lock();
 *   ready = true;
 *   cond.broadcast();
 * });
 * using _ = await cond.L.lock();
 * while (!ready) await cond.wait();
 * console.log(ready); // => true
 * ```
 */
export class Cond implements WaitedOn {
  /** The lock to hold when changing or reading the state, and when calling `wait`. */
  readonly L: Locker;
  readonly #id = nextWaitedOnId();
  readonly #waiters: WaitQueue = new WaitQueue("sync.Cond.Wait", this);

  /** @throws {NotALockerError} if `locker` is not a Locker. */
  constructor(locker: Locker) {
    if (!isLocker(locker)) throw new NotALockerError("Cond", locker);
    this.L = locker;
  }

  /**
   * Unlocks `L`, waits to be woken, and locks `L` again. Other goroutines may run before `wait` returns, so
   * check the condition in a loop: `while (!ready) await cond.wait();`.
   *
   * @param cancel ends the wait: `L` is locked again, then the promise rejects with its reason. A cancelled
   *   wait never consumes a `signal`.
   * @throws (as a rejection) what `L.unlock` throws if `L` is not locked.
   */
  wait(cancel?: Cancel): Promise<void> {
    const refused = cancel !== undefined && rejectionIfAborted(cancel);
    if (refused) return refused;
    const { waiter, promise } = asyncWaiter<void>(VALUE);
    try {
      this.#park(waiter, cancel);
    } catch (error) {
      return rejected(error);
    }
    return promise;
  }

  get [BRAND](): Brand {
    return thisCopy;
  }

  [WAITING](cancel?: Cancel): Operation<void> {
    return operation((g) => {
      if (cancel !== undefined && signalOf(cancel).aborted) throw signalOf(cancel).reason;
      this.#park(g, cancel);
      return false;
    });
  }

  /** Wakes the goroutine that has waited longest, if any. The caller need not hold `L`. */
  signal(): void {
    const w = this.#waiters.shift();
    if (w !== null) this.#wake(w);
  }

  /** Wakes all waiting goroutines. The caller need not hold `L`. */
  broadcast(): void {
    this.#waiters.drain((w) => this.#wake(w));
  }

  describe(): string {
    return `cond ${this.#id} (${this.L.describe()})`;
  }

  #park(w: Waiter, cancel: Cancel | undefined): void {
    this.L.unlock();
    locks.watch?.requested(w);
    if (cancel === undefined) park(w, this.#waiters);
    else this.#parkCancellable(w, signalOf(cancel));
  }

  #wake(w: Waiter): void {
    if (w.mode === INTERCEPTED) ready(w);
    else this.L[RELOCKING](w);
  }

  // A cancelled wait must also lock `L` again before it ends. So the queue holds a second waiter, which
  // passes `w` on to the lock.
  #parkCancellable(w: Waiter, signal: CancelSignal): void {
    const relock: Interceptor = (woken) => {
      if (woken === null) return w;
      if (asleep.mode === CALL_FAILURE) {
        w.value = asleep.value;
        w.mode = failureOf(w.mode);
      }
      this.L[RELOCKING](w);
      return undefined;
    };
    const asleep = new Waiter(INTERCEPTED, relock, w.owner);
    park(asleep, this.#waiters);
    cancelWith(asleep, signal);
  }
}

/**
 * Go's sync.NewCond.
 *
 * @throws {NotALockerError} if `locker` is not a Locker.
 */
export function newCond(locker: Locker): Cond {
  return new Cond(locker);
}

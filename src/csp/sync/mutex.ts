/**
 * Go's sync.Mutex.
 *
 * Invariants:
 * - Goroutines wait only while the mutex is locked, and it stays locked while it is handed over.
 * - No goroutine owns it: one may lock it and another unlock it, as in Go.
 */

import { printAs } from "../../runtime/diagnostics/printing.ts";
import { locks } from "../../runtime/scheduler/observer.ts";
import { nextWaitedOnId } from "../../runtime/scheduler/wait-registry.ts";
import { type Waiter } from "../../runtime/scheduler/waiter.ts";
import { firstUncancelled } from "../../runtime/waits/cancel.ts";
import { UnlockOfUnlockedMutexError } from "./errors.ts";
import { handOver, Locker } from "./locker.ts";

/**
 * A mutual exclusion lock. It is fair: goroutines get it in the order in which they asked for it.
 *
 * Code between two awaits is never interrupted, so a Mutex is needed only for state that must stay consistent
 * across an await.
 */
export class Mutex extends Locker {
  readonly #id = nextWaitedOnId();
  #locked = false;

  static {
    printAs(
      this,
      (mutex) => `Mutex { locked: ${mutex.#locked}, waiting: ${mutex.waiters.length} }`,
    );
  }

  constructor() {
    super("sync.Mutex.Lock");
  }

  tryLock(): boolean {
    if (this.#locked) return false;
    this.#locked = true;
    locks.watch?.taken(this);
    return true;
  }

  /**
   * Releases the lock, so that a waiting goroutine can take it. As in Go, any goroutine may unlock
   * a mutex, not only the one that locked it.
   *
   * @throws {UnlockOfUnlockedMutexError} if the mutex is not locked.
   */
  unlock(): void {
    if (!this.#locked) throw new UnlockOfUnlockedMutexError();
    locks.watch?.released(this);
    if (firstUncancelled(this.waiters) === null) this.#locked = false;
    else handOver(this, this.waiters.shift() as Waiter);
  }

  describe(): string {
    return `mutex ${this.#id}`;
  }
}

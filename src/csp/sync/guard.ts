/**
 * The results of locking and acquiring, which release at the end of a block: `using` replaces Go's `defer`.
 *
 * Invariant: each acquisition gets its own guard or permit, which releases at most once. If they shared one, disposing
 * of it twice would release the next holder's lock.
 */

import "../../runtime/platform/dispose.ts";

/**
 * A held lock. Disposing of it unlocks: `using guard = await mutex.lock()` replaces Go's `defer mu.Unlock()`.
 */
export class Guard implements Disposable {
  #locker: { unlock(): void } | null;

  constructor(locker: { unlock(): void }) {
    this.#locker = locker;
  }

  /** Returns a resolved promise of a new guard. @internal */
  static resolved(locker: { unlock(): void }): Promise<Guard> {
    const guard = new Guard(locker);
    // After this store V8 knows the shape, and need not look for a `then`; see src/runtime/README.md.
    guard.#locker = locker;
    return Promise.resolve(guard);
  }

  [Symbol.dispose](): void {
    const locker = this.#locker;
    this.#locker = null;
    locker?.unlock();
  }
}

/** A held share of a semaphore. Disposing of it releases the share: `using permit = await sem.acquire(2)`. */
export class Permit implements Disposable {
  /** The weight held. */
  readonly weight: number;
  // A permit is also the value of the waiter that asks for it, which saves an object for each wait.
  /** The priority of the request. @internal */
  readonly priority: number;
  /** The sequence number of the request. @internal */
  readonly arrival: number;
  #semaphore: { release(weight: number): void } | null;

  constructor(
    semaphore: { release(weight: number): void },
    weight: number,
    priority = 0,
    arrival = 0,
  ) {
    this.#semaphore = semaphore;
    this.weight = weight;
    this.priority = priority;
    this.arrival = arrival;
  }

  [Symbol.dispose](): void {
    const semaphore = this.#semaphore;
    this.#semaphore = null;
    semaphore?.release(this.weight);
  }
}

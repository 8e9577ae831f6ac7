/**
 * The results of locking and acquiring, which release at the end of a block: `using` replaces Go's `defer`.
 */

import "../runtime/dispose.ts";

/**
 * A held lock. Disposing of it unlocks: `using guard = await mutex.lock()` replaces Go's `defer mu.Unlock()`.
 */
export class Guard implements Disposable {
  readonly #locker: { unlock(): void };

  constructor(locker: { unlock(): void }) {
    this.#locker = locker;
  }

  [Symbol.dispose](): void {
    this.#locker.unlock();
  }
}

/** A held share of a semaphore. Disposing of it releases the share: `using permit = await sem.acquire(2)`. */
export class Permit implements Disposable {
  /** The weight held. */
  readonly weight: number;
  readonly #semaphore: { release(weight: number): void };

  constructor(semaphore: { release(weight: number): void }, weight: number) {
    this.#semaphore = semaphore;
    this.weight = weight;
  }

  [Symbol.dispose](): void {
    this.#semaphore.release(this.weight);
  }
}

/**
 * Go's golang.org/x/sync/semaphore.
 *
 * Invariants:
 * - At most `size` is held at a time.
 * - Waiters are served in FIFO order. While the first one does not fit, none behind it is served, so small
 *   requests cannot starve large ones.
 * - Requests for more than `size` can never be served. They wait in a queue of their own, where they block
 *   nobody.
 */

import { type Cancel, cancellable, parkCancellable, rejected } from "../runtime/cancel.ts";
import { MAKER, type Maker, thisCopy } from "../runtime/copies.ts";
import { type Operation, operation } from "../runtime/operation.ts";
import { completedWith, park, parkAsync, ready } from "../runtime/scheduler.ts";
import { nextWaitedOnId, VALUE, type WaitedOn, WaitQueue } from "../runtime/waiter.ts";
import { ReleasedMoreThanHeldError, SemaphoreSizeError, WeightError } from "./errors.ts";
import { Permit } from "./guard.ts";
import { ACQUIRING } from "./operations.ts";

/**
 * A weighted semaphore, Go's semaphore.Weighted: limits how much of a resource is in use at a time.
 *
 * @example
 * ```ts
 * const slots = new Semaphore(2);
 * let running = 0;
 * let most = 0;
 * async function download() {
 *   using _ = await slots.acquire(); // releases at the end of the block
 *   most = Math.max(most, ++running);
 *   await sleep(1);
 *   running--;
 * }
 * await Promise.all([download(), download(), download()]);
 * console.log(most); // => 2
 * ```
 */
export class Semaphore implements WaitedOn {
  /** The total weight that can be held at a time. */
  readonly size: number;
  readonly #id = nextWaitedOnId();
  readonly #waiters: WaitQueue = new WaitQueue("semaphore.Acquire", this);
  readonly #oversized: WaitQueue = new WaitQueue("semaphore.Acquire (more than its size)", this);
  #held = 0;

  /** @throws {SemaphoreSizeError} if `size` is not a non-negative integer. */
  constructor(size: number) {
    if (!Number.isSafeInteger(size) || size < 0) throw new SemaphoreSizeError(size);
    this.size = size;
  }

  /**
   * Acquires `weight`. Waits until that much is free and all earlier requests have been served. A request for
   * more than the size waits until it is cancelled, as in Go. The permit releases when it is disposed of
   * (`using permit = await sem.acquire()`); otherwise call `release`. Generator goroutines use `yield*
   * acquire(sem)` from `goroutine-kit/gen`.
   *
   * @param weight 1 by default.
   * @param cancel ends the wait: the promise rejects with its reason, and nothing is held.
   * @throws {WeightError} (as a rejection) if `weight` is not a non-negative integer.
   */
  acquire(weight = 1, cancel?: Cancel): Promise<Permit> {
    if (!isWeight(weight)) return Promise.reject(new WeightError("acquire", weight));
    const refused = cancel !== undefined && rejected(cancel);
    if (refused) return refused;
    const permit = new Permit(this, weight);
    if (this.tryAcquire(weight)) return completedWith(permit);
    const queue = this.#queueFor(weight);
    if (cancel === undefined) return parkAsync(queue, VALUE, permit);
    return parkCancellable(queue, VALUE, permit, cancel, () => this.#serve());
  }

  get [MAKER](): Maker {
    return thisCopy;
  }

  [ACQUIRING](weight: number, cancel?: Cancel): Operation<Permit> {
    const perform = cancellable(
      (g) => {
        g.value = new Permit(this, weight);
        if (this.tryAcquire(weight)) return true;
        park(g, this.#queueFor(weight));
        return false;
      },
      cancel,
      () => this.#serve(),
    );
    return operation(perform);
  }

  /**
   * Acquires `weight`, 1 by default, if that is possible without waiting. Returns whether it succeeded.
   *
   * @throws {WeightError} if `weight` is not a non-negative integer.
   */
  tryAcquire(weight = 1): boolean {
    if (!isWeight(weight)) throw new WeightError("tryAcquire", weight);
    if (!this.#waiters.empty || weight > this.size - this.#held) return false;
    this.#held += weight;
    return true;
  }

  /**
   * Releases `weight`, 1 by default.
   *
   * @throws {ReleasedMoreThanHeldError} if less than that is held.
   * @throws {WeightError} if `weight` is not a non-negative integer.
   */
  release(weight = 1): void {
    if (!isWeight(weight)) throw new WeightError("release", weight);
    if (weight > this.#held) throw new ReleasedMoreThanHeldError();
    this.#held -= weight;
    this.#serve();
  }

  describe(): string {
    return `semaphore ${this.#id} (${this.#held} of ${this.size} held)`;
  }

  #serve(): void {
    for (let w = this.#waiters.first; w !== null; w = this.#waiters.first) {
      const { weight } = w.value as Permit;
      if (weight > this.size - this.#held) return;
      this.#held += weight;
      this.#waiters.shift();
      ready(w);
    }
  }

  #queueFor(weight: number): WaitQueue {
    return weight > this.size ? this.#oversized : this.#waiters;
  }
}

function isWeight(weight: number): boolean {
  return Number.isSafeInteger(weight) && weight >= 0;
}

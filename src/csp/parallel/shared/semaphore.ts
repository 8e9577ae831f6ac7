/**
 * Go's golang.org/x/sync/semaphore, shared between threads. Its algorithm is in workers/sync/semaphore.ts.
 *
 * Invariants:
 * - The amount held is between 0 and the size.
 * - Waiters of all threads are served in FIFO order: while the first does not fit, none behind it is served.
 * - What a thread holds is released if it dies.
 */

import { printAs } from "../../../runtime/diagnostics/printing.ts";
import { warnOfCancel } from "../../../runtime/errors/argument-kinds.ts";
import { isInteger } from "../../../runtime/errors/arguments.ts";
import { warnOfAnyExtra, warnOfExtra } from "../../../runtime/errors/options.ts";
import { rejected } from "../../../runtime/scheduler/scheduler.ts";
import { WaitQueue } from "../../../runtime/scheduler/waiter.ts";
import type { Cancel } from "../../../runtime/waits/cancel.ts";
import type { Operation } from "../../../runtime/waits/operation.ts";
import {
  amountOf,
  BlockingOp,
  DONE,
  freeHolders,
  ImmediateOp,
  joinHolders,
  KIND,
  locationOf,
  registerShared,
  SharedLocation,
  SharedObject,
  semaphore,
  wordOf,
} from "../../../workers/index.ts";
import { ReleasedMoreThanHeldError, SemaphoreSizeError, WeightError } from "../../sync/errors.ts";
import { Permit } from "../../sync/guard.ts";
import { ACQUIRING, type Acquirable } from "../../sync/operations.ts";

const plan = { kind: KIND.semaphore, words: semaphore.SEMAPHORE_WORDS };

/** Go's semaphore.Weighted for goroutines of all threads: limits the use of a resource of a certain size. */
export class SharedSemaphore extends SharedObject implements Acquirable {
  /** The size of the resource. */
  readonly size: number;
  readonly #acquiring: BlockingOp<Permit>;
  readonly #releasing: ImmediateOp;
  readonly #holder: number;

  static {
    printAs(this, (sem) => {
      const held = sem.size - wordOf(sem, semaphore.FREE);
      return `SharedSemaphore { size: ${sem.size}, held: ${held} }`;
    });
  }

  /** @throws {SemaphoreSizeError} if `size` is not an integer from 0 to 2,147,483,647. */
  constructor(size: number | SharedLocation) {
    if (!(size instanceof SharedLocation || isInteger(size, 0, semaphore.MOST)))
      throw new SemaphoreSizeError(size, semaphore.MOST);
    if (arguments.length > 1 && new.target === SharedSemaphore)
      warnOfAnyExtra("SharedSemaphore", arguments[1]);
    super(size instanceof SharedLocation ? size : undefined, {
      ...plan,
      init: (words, address) =>
        semaphore.initSemaphore(words, address, size as number, size as number),
    });
    const { agent, address } = locationOf(this);
    this.size = agent.heap.words[address + semaphore.LIMIT] as number;
    this.#holder = joinHolders(agent, address, semaphore.HOLDERS);
    this.#acquiring = new BlockingOp(agent, address, new WaitQueue("semaphore.Acquire", this), {
      step: semaphore.acquire,
      withdrawn: semaphore.serve,
      conclude: (_outcome, entry, { heap }) => new Permit(this, amountOf(heap.words, entry)),
    });
    this.#releasing = new ImmediateOp(agent, address, semaphore.release);
  }

  /**
   * Acquires `weight`; waits until that much is free and all goroutines that waited before have been served.
   * A request for more than the size waits until it is cancelled, as in Go. The permit releases when it is
   * disposed of (`using permit = await sem.acquire()`); otherwise call `release`.
   *
   * @param cancel ends the wait: the promise rejects with the signal's reason, nothing is held, and those
   *   that waited behind it go on if they can.
   * @throws {WeightError} (as a rejection) if `weight` is not an integer from 0 to 2,147,483,647.
   */
  acquire(weight = 1, cancel?: Cancel): Promise<Permit> {
    if (arguments.length === 3) warnOfExtra("SharedSemaphore.acquire", arguments[2]);
    if (!isWeight(weight)) return rejected(new WeightError("acquire", weight, semaphore.MOST));
    return this.#acquiring.enter(this.#acquiring.request(this.#holder, weight), { cancel });
  }

  /**
   * Like `acquire`, but blocks the thread.
   *
   * @throws {WeightError} if `weight` is not an integer from 0 to 2,147,483,647.
   */
  acquireSync(weight = 1): Permit {
    if (arguments.length === 2) warnOfCancel("SharedSemaphore.acquireSync", arguments[1]);
    if (!isWeight(weight)) throw new WeightError("acquireSync", weight, semaphore.MOST);
    return this.#acquiring.block("acquireSync", this.#acquiring.request(this.#holder, weight));
  }

  /**
   * Acquires `weight`, 1 by default, if that is possible without waiting. Returns whether it did.
   *
   * @throws {WeightError} if `weight` is not an integer from 0 to 2,147,483,647.
   */
  tryAcquire(weight = 1): boolean {
    if (!isWeight(weight)) throw new WeightError("tryAcquire", weight, semaphore.MOST);
    return (
      this.#acquiring.tryNow(this.#acquiring.request(this.#holder, weight), () => null) !== null
    );
  }

  /**
   * Releases `weight`, 1 by default. Any thread may call it.
   *
   * @throws {ReleasedMoreThanHeldError} if less than that is held.
   * @throws {WeightError} if `weight` is not an integer from 0 to 2,147,483,647.
   */
  release(weight = 1): void {
    if (!isWeight(weight)) throw new WeightError("release", weight, semaphore.MOST);
    if (this.#releasing.take(this.#holder, weight) !== DONE) throw new ReleasedMoreThanHeldError();
  }

  describe(): string {
    const held = this.size - wordOf(this, semaphore.FREE);
    return `shared semaphore ${locationOf(this).address} (${held} of ${this.size} held)`;
  }

  [ACQUIRING](weight: number, cancel?: Cancel): Operation<Permit> {
    return this.#acquiring.operation(() => this.#acquiring.request(this.#holder, weight), {
      cancel,
    });
  }
}

// A weight above the size is allowed: the request waits forever, as in Go. It only has to fit into 32 bits.
function isWeight(weight: number): boolean {
  return Number.isInteger(weight) && weight >= 0 && weight <= semaphore.MOST;
}

registerShared(
  plan,
  (at) => new SharedSemaphore(at),
  (agent, address) => freeHolders(agent, address, semaphore.HOLDERS),
);

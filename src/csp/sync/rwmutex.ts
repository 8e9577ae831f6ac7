/**
 * Go's sync.RWMutex: any number of readers, or one writer.
 *
 * Invariants, as in Go's contract:
 * - A waiting writer blocks new readers, so readers cannot starve writers.
 * - A writer that unlocks admits all waiting readers before the next writer, so writers cannot starve
 *   readers. A reader waits for one writer at most, and for the readers ahead of that writer.
 * - Readers wait only while a writer holds the lock or waits for it. They are admitted when a writer unlocks,
 *   or when the last waiting writer is cancelled.
 * - Writers wait only while a writer or a reader holds the lock.
 */

import { printAs } from "../../runtime/diagnostics/printing.ts";
import { describeAs } from "../../runtime/errors/describe.ts";
import { locks } from "../../runtime/scheduler/observer.ts";
import { nextWaitedOnId } from "../../runtime/scheduler/wait-registry.ts";
import { type Waiter, type WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { type Cancel, firstUncancelled } from "../../runtime/waits/cancel.ts";
import { afterCancelBatch } from "../../runtime/waits/cancel-batch.ts";
import type { Operation } from "../../runtime/waits/operation.ts";
import { RUnlockOfUnlockedRWMutexError, UnlockOfUnlockedRWMutexError } from "./errors.ts";
import type { Guard } from "./guard.ts";
import { handOver, Locker } from "./locker.ts";
import { LOCKING, READ_LOCKING } from "./operations.ts";

/**
 * A reader/writer mutual exclusion lock: any number of readers can hold it, or a single writer. Its `lock`
 * and `unlock` are those of the writer.
 *
 * @example
 * ```ts
 * const rw = new RWMutex();
 * {
 *   using _ = await rw.rLock(); // admits other readers, but no writer
 *   console.log(rw.tryLock()); // => false
 * }
 * console.log(rw.tryLock()); // => true
 * rw.unlock();
 * ```
 */
export class RWMutex extends Locker {
  readonly #id = nextWaitedOnId();
  readonly #readSide: ReadSide = new ReadSide(this, this.waiters);
  #writing = false;
  #readers = 0;

  static {
    printAs(this, (rw) => {
      const waiting = rw.waiters.length + rw.#readSide.waiting;
      return `RWMutex { writing: ${rw.#writing}, readers: ${rw.#readers}, waiting: ${waiting} }`;
    });
  }

  constructor() {
    super("sync.RWMutex.Lock");
  }

  /** Locks for writing if that is possible without waiting. Returns whether it succeeded. */
  tryLock(): boolean {
    if (this.#writing || this.#readers > 0) return false;
    this.#writing = true;
    locks.watch?.taken(this);
    return true;
  }

  /**
   * Unlocks after writing. Admits all waiting readers or, if there are none, the writer that has waited
   * longest.
   *
   * @throws {UnlockOfUnlockedRWMutexError} if it is not locked for writing.
   */
  unlock(): void {
    if (!this.#writing) throw new UnlockOfUnlockedRWMutexError();
    this.#writing = false;
    locks.watch?.released(this);
    this.#admitReaders();
    if (this.#readers === 0) this.#admitWriter();
  }

  /** Locks for reading if that is possible without waiting. Returns whether it succeeded. */
  tryRLock(): boolean {
    if (this.#blocksReaders()) return false;
    this.#readers++;
    locks.watch?.taken(this);
    return true;
  }

  /**
   * Locks for reading. Waits while a writer holds the lock or waits for it. The guard unlocks when it is
   * disposed of (`using guard = await rw.rLock()`); otherwise call `rUnlock`.
   *
   * A goroutine that already holds the lock for reading must not call `rLock` again. If a writer started to
   * wait in between, the two deadlock, as in Go.
   *
   * @param cancel ends the wait: the promise rejects with its reason, and the lock is not held.
   */
  rLock(cancel?: Cancel): Promise<Guard> {
    return this.#readSide.lock(cancel);
  }

  /**
   * Undoes one `rLock`. The last reader hands the lock to the writer that has waited longest.
   *
   * @throws {RUnlockOfUnlockedRWMutexError} if it is not locked for reading.
   */
  rUnlock(): void {
    if (this.#readers === 0) throw new RUnlockOfUnlockedRWMutexError();
    this.#readers--;
    locks.watch?.released(this);
    if (this.#readers === 0) this.#admitWriter();
  }

  [READ_LOCKING](cancel?: Cancel): Operation<Guard> {
    return this.#readSide[LOCKING](cancel);
  }

  /** Go's RLocker: a Locker whose `lock` and `unlock` are `rLock` and `rUnlock`. */
  rLocker(): Locker {
    return this.#readSide;
  }

  describe(): string {
    return `rwmutex ${this.#id} (${this.#writing ? "writing" : `${this.#readers} reading`})`;
  }

  /** @internal */
  get isWriting(): boolean {
    return this.#writing;
  }

  #blocksReaders(): boolean {
    return this.#writing || !this.waiters.empty;
  }

  // Call this only while nobody holds the lock.
  #admitWriter(): void {
    if (firstUncancelled(this.waiters) === null) return;
    this.#writing = true;
    handOver(this, this.waiters.shift() as Waiter);
  }

  #admitReaders(): void {
    this.#readSide.drain((reader) => {
      this.#readers++;
      handOver(this, reader);
    });
  }

  // The cancelled writer may have been the last one that blocked readers.
  protected override abandoned(): void {
    afterCancelBatch(() => {
      if (!this.#blocksReaders()) this.#admitReaders();
    });
  }
}

/** The read side of an RWMutex as a Locker. Waiting readers are in its queue. */
class ReadSide extends Locker {
  readonly #rw: RWMutex;
  readonly #writers: WaitQueue;

  static {
    describeAs(this, "the result of rLocker()");
    printAs(this, (side) => `RLocker { waiting: ${side.waiting} }`);
  }

  constructor(rw: RWMutex, writers: WaitQueue) {
    super("sync.RWMutex.RLock");
    this.#rw = rw;
    this.#writers = writers;
  }

  protected override get whole(): Locker {
    return this.#rw;
  }

  override blocker(): object {
    return (!this.#rw.isWriting && this.#writers.first) || this.#rw;
  }

  get waiting(): number {
    return this.waiters.length;
  }

  tryLock(): boolean {
    return this.#rw.tryRLock();
  }

  unlock(): void {
    this.#rw.rUnlock();
  }

  describe(): string {
    return this.#rw.describe();
  }

  /** Removes all waiting readers from the queue and calls `wake` with each. */
  drain(wake: (reader: Waiter) => void): void {
    while (firstUncancelled(this.waiters) !== null) wake(this.waiters.shift() as Waiter);
  }
}

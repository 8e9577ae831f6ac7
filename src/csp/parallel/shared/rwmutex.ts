/**
 * Go's sync.RWMutex, shared between threads. Its algorithm is in workers/sync/rwmutex.ts.
 *
 * Invariants, as in Go's contract:
 * - A waiting writer blocks new readers, so readers cannot starve writers.
 * - A writer that unlocks admits all waiting readers before the next writer, so writers cannot starve
 *   readers.
 */

import { printAs } from "../../../runtime/diagnostics/printing.ts";
import { warnOfCancel } from "../../../runtime/errors/argument-kinds.ts";
import { type WaitedOn, WaitQueue } from "../../../runtime/scheduler/waiter.ts";
import type { Cancel } from "../../../runtime/waits/cancel.ts";
import type { Operation } from "../../../runtime/waits/operation.ts";
import {
  BlockingOp,
  checkAdmitted,
  DESPITE_POISON,
  DONE,
  freeHolders,
  ImmediateOp,
  isPoisoned,
  joinHolders,
  KIND,
  locationOf,
  registerShared,
  repairLock,
  rwMutex,
  type SharedLocation,
  SharedObject,
  wordOf,
} from "../../../workers/index.ts";
import { RUnlockOfUnlockedRWMutexError, UnlockOfUnlockedRWMutexError } from "../../sync/errors.ts";
import { Guard } from "../../sync/guard.ts";
import { LOCKING, READ_LOCKING, type ReadLockable } from "../../sync/operations.ts";
import { LOCKING_DESPITE_POISON, type Relocking, type SharedLocker } from "./mutex.ts";

const plan = { kind: KIND.rwMutex, words: rwMutex.RW_MUTEX_WORDS };

/**
 * A lock for many readers or one writer, for goroutines of all threads. As a locker it locks for writing.
 *
 * If a thread dies while it holds the lock for writing, the lock is poisoned like a
 * {@link SharedMutex}, for readers too. The death of a reader only releases its share.
 */
export class SharedRWMutex extends SharedObject implements SharedLocker, ReadLockable {
  readonly #writing: BlockingOp<Guard>;
  readonly #unlocking: ImmediateOp;
  readonly #readSide: ReadSide;
  readonly #thread: number;

  static {
    printAs(this, (rw) => {
      const writing = wordOf(rw, rwMutex.WRITER) !== 0;
      return `SharedRWMutex { writing: ${writing}, readers: ${wordOf(rw, rwMutex.READERS)} }`;
    });
  }

  /** @param at internal: the location of an existing SharedRWMutex. */
  constructor(at?: SharedLocation) {
    super(at, plan);
    const location = locationOf(this);
    const { agent, address } = location;
    this.#thread = agent.thread.threadNumber;
    this.#writing = new BlockingOp(agent, address, new WaitQueue("sync.RWMutex.Lock", this), {
      step: rwMutex.lockForWriting,
      withdrawn: rwMutex.writerWithdrawn,
      conclude: (outcome) => {
        checkAdmitted(this, outcome);
        return new Guard(this);
      },
    });
    this.#unlocking = new ImmediateOp(agent, address, rwMutex.unlockWriter);
    this.#readSide = new ReadSide(location, this);
  }

  #request(amount = 0): number {
    return this.#writing.request(this.#thread, amount);
  }

  /** Locks for writing if that is possible without waiting. Returns whether it did. */
  tryLock(): boolean {
    return this.#writing.tryNow(this.#request(), () => null) !== null;
  }

  /**
   * Locks for writing; waits until that is possible. The guard unlocks when it is disposed of (`using guard =
   * await rw.lock()`); otherwise call `unlock`.
   *
   * @param cancel ends the wait: the promise rejects with the signal's reason, the lock is not held, and
   *   readers that waited for this writer go on.
   * @throws {PoisonedLockError} (as a rejection) if a thread has died while it held the lock for writing; see `repair`.
   */
  lock(cancel?: Cancel): Promise<Guard> {
    return this.#writing.enter(this.#request(), { cancel });
  }

  /** Locks for writing; blocks the thread until that is possible. */
  lockSync(): Guard {
    if (arguments.length === 1) warnOfCancel("SharedRWMutex.lockSync", arguments[0]);
    return this.#writing.block("lockSync", this.#request());
  }

  /**
   * Unlocks after writing. All waiting readers go on or, if there are none, the writer that has waited
   * longest.
   *
   * @throws {UnlockOfUnlockedRWMutexError} if it is not locked for writing.
   */
  unlock(): void {
    if (this.#unlocking.take() !== DONE) throw new UnlockOfUnlockedRWMutexError();
  }

  /** Locks for reading if that is possible without waiting. Returns whether it did. */
  tryRLock(): boolean {
    return this.#readSide.tryLock();
  }

  /**
   * Locks for reading; waits while a writer holds the lock or waits for it. The guard unlocks when it is
   * disposed of (`using guard = await rw.rLock()`); otherwise call `rUnlock`.
   *
   * As with an RWMutex, a goroutine must not take the lock for reading twice.
   *
   * @param cancel ends the wait: the promise rejects with the signal's reason, and the lock is not held.
   * @throws {PoisonedLockError} (as a rejection) if a thread has died while it held the lock for writing; see `repair`.
   */
  rLock(cancel?: Cancel): Promise<Guard> {
    return this.#readSide.lock(cancel);
  }

  /** Locks for reading; blocks the thread until that is possible. */
  rLockSync(): Guard {
    if (arguments.length === 1) warnOfCancel("SharedRWMutex.rLockSync", arguments[0]);
    return this.#readSide.lockSync();
  }

  /**
   * Undoes one `rLock`. The last reader hands the lock to the writer that has waited longest.
   *
   * @throws {RUnlockOfUnlockedRWMutexError} if it is not locked for reading.
   */
  rUnlock(): void {
    this.#readSide.unlock();
  }

  /** Go's RLocker: a locker whose `lock` and `unlock` are `rLock` and `rUnlock`. */
  rLocker(): SharedLocker {
    return this.#readSide;
  }

  /**
   * Whether the lock is poisoned: a thread has died while it held it for writing, and no `repair`
   * has succeeded since.
   */
  get ownerDied(): boolean {
    return isPoisoned(this);
  }

  /**
   * Makes a poisoned lock usable again, like {@link SharedMutex.repair}. It calls `fix` with the
   * lock held for writing.
   */
  repair(fix?: () => unknown): Promise<boolean>;
  /** Like `repair(fix)`, but blocks the thread while it waits. `fix` must be synchronous. */
  repair(fix: (() => unknown) | undefined, options: { sync: true }): boolean;
  repair(fix?: () => unknown, options?: { sync: true }): boolean | Promise<boolean> {
    return repairLock(this, this[LOCKING_DESPITE_POISON](), fix, options);
  }

  /** @internal */
  [LOCKING_DESPITE_POISON](): Relocking {
    return { op: this.#writing, request: () => this.#request(DESPITE_POISON) };
  }

  describe(): string {
    const writes = wordOf(this, rwMutex.WRITER) !== 0;
    const readers = wordOf(this, rwMutex.READERS);
    return `shared rwmutex ${locationOf(this).address} (${writes ? "writing" : `${readers} reading`})`;
  }

  [LOCKING](cancel?: Cancel): Operation<Guard> {
    return this.#writing.operation(() => this.#request(), { cancel });
  }

  [READ_LOCKING](cancel?: Cancel): Operation<Guard> {
    return this.#readSide[LOCKING](cancel);
  }
}

/** The read side of a SharedRWMutex, as a locker. */
export class ReadSide implements SharedLocker, WaitedOn {
  readonly rw: SharedRWMutex;
  readonly #reading: BlockingOp<Guard>;
  readonly #unlocking: ImmediateOp;
  readonly #holder: number;

  constructor({ agent, address }: SharedLocation, rw: SharedRWMutex) {
    this.rw = rw;
    this.#holder = joinHolders(agent, address, rwMutex.HOLDERS);
    this.#reading = new BlockingOp(agent, address, new WaitQueue("sync.RWMutex.RLock", this), {
      step: rwMutex.lockForReading,
      conclude: (outcome) => {
        checkAdmitted(rw, outcome);
        return new Guard(this);
      },
    });
    this.#unlocking = new ImmediateOp(agent, address, rwMutex.unlockReader);
  }

  #request(amount = 0): number {
    return this.#reading.request(this.#holder, amount);
  }

  tryLock(): boolean {
    return this.#reading.tryNow(this.#request(), () => null) !== null;
  }

  lock(cancel?: Cancel): Promise<Guard> {
    return this.#reading.enter(this.#request(), { cancel });
  }

  lockSync(): Guard {
    return this.#reading.block("rLockSync", this.#request());
  }

  unlock(): void {
    if (this.#unlocking.take(this.#holder) !== DONE) throw new RUnlockOfUnlockedRWMutexError();
  }

  repair(fix?: () => unknown): Promise<boolean>;
  repair(fix: (() => unknown) | undefined, options: { sync: true }): boolean;
  repair(fix?: () => unknown, options?: { sync: true }): boolean | Promise<boolean> {
    return repairLock(this.rw, this.rw[LOCKING_DESPITE_POISON](), fix, options);
  }

  [LOCKING_DESPITE_POISON](): Relocking {
    return { op: this.#reading, request: () => this.#request(DESPITE_POISON) };
  }

  describe(): string {
    return this.rw.describe();
  }

  [LOCKING](cancel?: Cancel): Operation<Guard> {
    return this.#reading.operation(() => this.#request(), { cancel });
  }
}

registerShared(
  plan,
  (at) => new SharedRWMutex(at),
  (agent, address) => freeHolders(agent, address, rwMutex.HOLDERS),
);

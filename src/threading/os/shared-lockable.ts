/**
 * The base class of SharedLock and SharedRLock, so that a SharedCondition can use either. See ../lockable.ts.
 */

import { printAs } from "../../runtime/diagnostics/printing.ts";
import { thrown } from "../../runtime/scheduler/scheduler.ts";
import { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { type Duration } from "../../runtime/time/temporal.ts";
import {
  BlockingOp,
  checkAdmitted,
  DESPITE_POISON,
  DONE,
  ImmediateOp,
  isPoisoned,
  locationOf,
  type Plan,
  PoisonedLockError,
  repairLock,
  type SharedLocation,
  SharedObject,
  type Step,
  wordOf,
} from "../../workers/index.ts";
import {
  ACQUIRE_RESTORE,
  ACQUIRE_RESTORE_SYNC,
  Held,
  IS_OWNED,
  type RELEASE_SAVE,
} from "../lockable.ts";
import { checkLockTimeout, isEndless } from "../timeout.ts";

/** The steps of a kind of lock, with its parameters. */
export interface LockSteps {
  readonly acquire: Step;
  readonly release: Step;
  /** The wait reason, for reports. */
  readonly reason: string;
}

export const CHECK_MAY_BLOCK: unique symbol = Symbol("checkMayBlock");

const onTimeout = () => false as const;

/**
 * A lock that a SharedCondition can use: a SharedLock or a SharedRLock.
 *
 * If an OS thread dies while it holds the lock, the lock is *poisoned*: every way to acquire it
 * throws a PoisonedLockError until `repair` has succeeded. (In Python, the lock of a process that
 * has died stays locked.)
 */
export abstract class SharedLockable extends SharedObject {
  /** The number of the OS thread that uses this handle. @internal */
  protected readonly thread: number;
  /** The Threads of this OS thread that wait for the lock. @internal */
  protected readonly waiting: WaitQueue;
  readonly #acquiring: BlockingOp<Held | false>;
  readonly #releasing: ImmediateOp;

  static {
    printAs(this, String);
  }

  constructor(at: SharedLocation | undefined, plan: Plan, steps: LockSteps) {
    super(at, plan);
    const { agent, address } = locationOf(this);
    this.thread = agent.thread.threadNumber;
    this.waiting = new WaitQueue(steps.reason, this);
    this.#acquiring = new BlockingOp<Held | false>(agent, address, this.waiting, {
      step: steps.acquire,
      conclude: (outcome) => {
        checkAdmitted(this, outcome);
        return this.held();
      },
    });
    this.#releasing = new ImmediateOp(agent, address, steps.release);
  }

  #request(depth = 1, isAsync = false): number {
    return this.#acquiring.request(this.thread, depth, this.callerId(isAsync));
  }

  /**
   * Returns the id of the calling Thread, if the lock has an owner. `isAsync` is true for an
   * awaited acquire. @internal
   */
  protected callerId(_isAsync: boolean): number {
    return 0;
  }

  /** Returns the result of an acquire that has just succeeded. @internal */
  protected held(): Held {
    return new Held(this);
  }

  /** Releases the lock `depth` times for the Thread `id`. Returns false if that Thread may not. @internal */
  protected tryRelease(depth: number, id: number = this.callerId(false)): boolean {
    return this.#releasing.take(this.thread, depth, id) === DONE;
  }

  /**
   * Acquires the lock, waiting while another thread holds it.
   *
   * @throws {PoisonedLockError} (as a rejection) if a thread has died while it held the lock; see `repair`.
   */
  acquire(): Promise<Held>;
  /**
   * Acquires the lock within `timeoutMs` milliseconds, or returns false. With `undefined` it waits without
   * limit.
   *
   * @throws {ValueError} (as a rejection) if `timeoutMs` is negative or NaN.
   */
  acquire(timeoutMs: Duration | undefined): Promise<Held | false>;
  async acquire(timeoutMs?: Duration): Promise<Held | false> {
    try {
      if (timeoutMs !== undefined) timeoutMs = checkLockTimeout("acquire: timeoutMs", timeoutMs);
      return this.#acquiring.enter(this.#request(1, true), { timeoutMs, onTimeout });
    } catch (error) {
      return thrown(error);
    }
  }

  /**
   * Like `acquire`, but blocks the calling thread.
   *
   * @throws {ValueError} if `timeoutMs` is negative or NaN.
   */
  acquireSync(): Held;
  acquireSync(timeoutMs: Duration | undefined): Held | false;
  acquireSync(timeoutMs?: Duration): Held | false {
    if (timeoutMs !== undefined) timeoutMs = checkLockTimeout("acquireSync: timeoutMs", timeoutMs);
    if (isEndless(timeoutMs) && !this[IS_OWNED]()) this[CHECK_MAY_BLOCK]("acquireSync");
    return this.#acquiring.block("acquireSync", this.#request(), { timeoutMs, onTimeout });
  }

  /** Acquires the lock if that is possible without waiting; returns false otherwise. */
  tryAcquire(): Held | false {
    return this.#acquiring.tryNow(this.#request(), onTimeout);
  }

  /** Undoes one acquire. */
  abstract release(): void;
  /** Reports whether the lock is held. */
  abstract locked(): boolean;
  abstract override toString(): string;

  /** Whether the lock is poisoned: a thread has died while it held it, and no `repair` has succeeded since. */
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
    if (options?.sync && !this[IS_OWNED]()) this[CHECK_MAY_BLOCK]("repair");
    const taking = {
      op: this.#acquiring,
      request: () => this.#request(DESPITE_POISON, !options?.sync),
    };
    return repairLock(this, taking, fix, options);
  }

  /** Reads a word of the lock's shared memory. @internal */
  protected word(offset: number): number {
    return wordOf(this, offset);
  }

  /** Reports whether the caller may release the lock. */
  abstract [IS_OWNED](): boolean;
  /** Releases the lock completely, and returns how often it was acquired. */
  abstract [RELEASE_SAVE](): number;

  /** Throws if a blocked OS thread could never get the lock. @internal */
  [CHECK_MAY_BLOCK](_caller: string): void {}

  /** Acquires the lock `depth` times, even if it is poisoned, and only then throws for that. */
  async [ACQUIRE_RESTORE](depth: number): Promise<void> {
    await this.#acquiring.enter(this.#request(depth * DESPITE_POISON));
    if (this.ownerDied) throw new PoisonedLockError(this.describe());
  }

  /** The same, but blocks the calling thread. */
  [ACQUIRE_RESTORE_SYNC](depth: number): void {
    this.#acquiring.block("waitSync", this.#request(depth * DESPITE_POISON));
    if (this.ownerDied) throw new PoisonedLockError(this.describe());
  }
}

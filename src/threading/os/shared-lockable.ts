/**
 * The base class of SharedLock and SharedRLock, so that a SharedCondition can use either. See ../lockable.ts.
 */

import { printAs } from "../../runtime/diagnostics/printing.ts";
import { WaitQueue } from "../../runtime/waiter.ts";
import {
  BlockingOp,
  ImmediateOp,
  locationOf,
  type Plan,
  type SharedLocation,
  SharedObject,
  type Step,
  wordOf,
} from "../../workers/index.ts";
import {
  type ACQUIRE_RESTORE,
  type ACQUIRE_RESTORE_SYNC,
  Held,
  type IS_OWNED,
  type RELEASE_SAVE,
} from "../lockable.ts";
import { checkLockTimeout } from "../timeout.ts";

/** The steps of a kind of lock, with its parameters. */
export interface LockSteps {
  readonly acquire: Step;
  readonly release: Step;
  /** The depth that each acquire adds. */
  readonly depth: 0 | 1;
  /** The wait reason, for reports. */
  readonly reason: string;
}

const onTimeout = () => false as const;

/** A lock that a SharedCondition can use: a SharedLock or a SharedRLock. */
export abstract class SharedLockable extends SharedObject {
  protected readonly acquiring: BlockingOp<Held | false>;
  protected readonly releasing: ImmediateOp;
  /** The thread that uses this handle. */
  protected readonly thread: number;
  readonly #depth: 0 | 1;

  static {
    printAs(this, String);
  }

  constructor(at: SharedLocation | undefined, plan: Plan, steps: LockSteps) {
    super(at, plan);
    const { agent, address } = locationOf(this);
    this.thread = agent.thread.threadNumber;
    this.#depth = steps.depth;
    const queue = new WaitQueue(steps.reason, this);
    this.acquiring = new BlockingOp<Held | false>(agent, address, queue, {
      step: steps.acquire,
      conclude: () => new Held(this),
    });
    this.releasing = new ImmediateOp(agent, address, steps.release);
  }

  #request(): number {
    return this.acquiring.request(this.thread, this.#depth);
  }

  /** Acquires the lock, waiting while another thread holds it. */
  acquire(): Promise<Held>;
  /**
   * Acquires the lock within `timeoutMs` milliseconds, or returns false. With `undefined` it waits without
   * limit.
   *
   * @throws {ValueError} (as a rejection) if `timeoutMs` is negative or NaN.
   */
  acquire(timeoutMs: number | undefined): Promise<Held | false>;
  async acquire(timeoutMs?: number): Promise<Held | false> {
    if (timeoutMs !== undefined) checkLockTimeout("acquire: timeoutMs", timeoutMs);
    return this.acquiring.enter(this.#request(), { timeoutMs, onTimeout });
  }

  /**
   * Like `acquire`, but blocks the calling thread.
   *
   * @throws {MustNotBlockError} if the calling thread must not block.
   * @throws {ValueError} if `timeoutMs` is negative or NaN.
   */
  acquireSync(): Held;
  acquireSync(timeoutMs: number | undefined): Held | false;
  acquireSync(timeoutMs?: number): Held | false {
    if (timeoutMs !== undefined) checkLockTimeout("acquireSync: timeoutMs", timeoutMs);
    return this.acquiring.block("acquireSync", this.#request(), { timeoutMs, onTimeout });
  }

  /** Acquires the lock if that is possible without waiting; returns false otherwise. */
  tryAcquire(): Held | false {
    return this.acquiring.tryNow(this.#request(), onTimeout);
  }

  /** Undoes one acquire. */
  abstract release(): void;
  /** Reports whether the lock is held. */
  abstract locked(): boolean;
  /** True if a thread died while it held the lock, until the next release. */
  abstract get ownerDied(): boolean;
  abstract override toString(): string;

  /** Reads a word of the lock's shared memory. */
  protected word(offset: number): number {
    return wordOf(this, offset);
  }

  /** Reports whether the caller may release the lock. */
  abstract [IS_OWNED](): boolean;
  /** Releases the lock completely, and returns how often it was acquired. */
  abstract [RELEASE_SAVE](): number;
  /** Acquires the lock `depth` times. */
  abstract [ACQUIRE_RESTORE](depth: number): Promise<void>;
  /** The same, but blocks the calling thread. */
  abstract [ACQUIRE_RESTORE_SYNC](depth: number): void;
}

/**
 * Go's sync.Cond, shared between threads. Its algorithm is in workers/sync/condition.ts.
 *
 * Invariants:
 * - A goroutine holds the locker before it waits and when it goes on, however the wait ended. So it
 *   takes even a poisoned locker again, and only then throws.
 * - A waiter joins the queue before it unlocks the locker, so it misses no later signal.
 * - `signal` wakes the goroutine that has waited longest; one that begins to wait later never takes its
 *   place.
 * - A SharedCond holds a reference to its locker, so a thread that receives the SharedCond gets the locker too.
 */

import { warnOfCancel } from "../../../runtime/errors/argument-kinds.ts";
import { thrown } from "../../../runtime/scheduler/scheduler.ts";
import { WaitQueue } from "../../../runtime/scheduler/waiter.ts";
import { type Cancel, rejectionIfAborted } from "../../../runtime/waits/cancel.ts";
import type { Operation, Parked } from "../../../runtime/waits/operation.ts";
import {
  BlockingOp,
  condition,
  ImmediateOp,
  KIND,
  locationOf,
  PoisonedLockError,
  registerShared,
  SharedLocation,
  SharedObject,
} from "../../../workers/index.ts";
import { steps } from "../../sync/call.ts";
import { NotALockerError } from "../../sync/errors.ts";
import { WAITING, type Waitable } from "../../sync/operations.ts";
import { LOCKING_DESPITE_POISON, type Relocking, type SharedLocker, SharedMutex } from "./mutex.ts";
import { ReadSide, SharedRWMutex } from "./rwmutex.ts";

/** The address of the locker, and whether it is the read side of an RWMutex. */
const LOCKER = condition.CONDITION_WORDS;
const IS_READ_SIDE: number = LOCKER + 1;

const plan = { kind: KIND.cond, words: IS_READ_SIDE + 1 };

/**
 * A condition variable for goroutines of all threads: they wait until another has changed the state that they
 * depend on.
 */
export class SharedCond extends SharedObject implements Waitable {
  /** Held while the state is changed or read, and when `wait` is called. */
  readonly L: SharedLocker;
  readonly #waiting: BlockingOp<void>;
  readonly #notifying: ImmediateOp;

  /**
   * @param locker a SharedMutex, a SharedRWMutex, or the `rLocker()` of one.
   * @throws {NotALockerError} if `locker` is none of these.
   */
  constructor(locker: SharedLocker | SharedLocation) {
    const at = locker instanceof SharedLocation ? locker : undefined;
    const made = locker instanceof SharedLocation ? null : partOf(locker);
    super(at, {
      ...plan,
      init: (words, address) => {
        words[address + LOCKER] = locationOf((made as Part).whole).address;
        words[address + IS_READ_SIDE] = (made as Part).isReadSide ? 1 : 0;
      },
    });
    const { agent, address } = locationOf(this);
    if (made !== null) agent.handles.refer(locationOf(made.whole).address);
    this.L = locker instanceof SharedLocation ? lockerOf(locker) : locker;
    this.#waiting = new BlockingOp<void>(agent, address, new WaitQueue("sync.Cond.Wait", this), {
      step: condition.waitForNotify,
      conclude: () => {},
    });
    this.#notifying = new ImmediateOp(agent, address, condition.notify);
  }

  /**
   * Unlocks `L`, waits until it is woken, and locks `L` again. Other goroutines may run before it goes on, so
   * check the condition in a loop: `while (!ready) await cond.wait();`.
   *
   * @param cancel ends the wait: `L` is locked again, and then the promise rejects with the signal's reason.
   *   A `signal` never goes to a cancelled wait.
   * @throws {PoisonedLockError} (as a rejection) if a thread has died meanwhile while it held `L`. `L` is locked again
   *   then too, so unlock it before you call its `repair`.
   * @throws (as a rejection) what `L.unlock` throws if `L` is not locked.
   */
  async wait(cancel?: Cancel): Promise<void> {
    try {
      const refused = cancel && rejectionIfAborted(cancel);
      if (refused) return refused;
      const unlock = this.#makeUnlock();
      try {
        await this.#waiting.enter(this.#waiting.request(), { cancel, queued: unlock });
      } finally {
        if (unlock.isDone) {
          const { op, request } = this.#relocking();
          await op.enter(request());
          this.#checkPoison();
        }
      }
    } catch (error) {
      return thrown(error);
    }
  }

  /**
   * Like `wait`, but blocks the thread.
   *
   * @throws what `L.unlock` throws if `L` is not locked.
   */
  waitSync(): void {
    if (arguments.length === 1) warnOfCancel("SharedCond.waitSync", arguments[0]);
    const unlock = this.#makeUnlock();
    try {
      this.#waiting.block("waitSync", this.#waiting.request(), { queued: unlock });
    } finally {
      if (unlock.isDone) {
        const { op, request } = this.#relocking();
        op.block("waitSync", request());
        this.#checkPoison();
      }
    }
  }

  /** Wakes the goroutine that has waited longest, if any. `L` need not be held. */
  signal(): void {
    this.#notifying.take(0, 1);
  }

  /** Wakes all waiting goroutines. `L` need not be held. */
  broadcast(): void {
    this.#notifying.take(0, condition.ALL);
  }

  describe(): string {
    return `shared cond ${locationOf(this).address} (${this.L.describe()})`;
  }

  [WAITING](cancel?: Cancel): Operation<void> {
    return steps(() => this.#waitSteps(cancel));
  }

  *#waitSteps(cancel?: Cancel): Generator<Parked, void, unknown> {
    const unlock = this.#makeUnlock();
    try {
      yield* this.#waiting.operation(() => this.#waiting.request(), { cancel, queued: unlock });
    } finally {
      if (unlock.isDone) {
        const { op, request } = this.#relocking();
        yield* op.operation(request);
        this.#checkPoison();
      }
    }
  }

  #relocking(): Relocking {
    return (this.L as SharedMutex | SharedRWMutex | ReadSide)[LOCKING_DESPITE_POISON]();
  }

  #checkPoison(): void {
    const { whole } = partOf(this.L);
    if (whole.ownerDied) throw new PoisonedLockError(whole.describe());
  }

  /**
   * Returns a function that unlocks `L` and records that it did, since `L` must be locked again only then.
   */
  #makeUnlock(): (() => void) & { isDone: boolean } {
    const unlock = () => {
      this.L.unlock();
      unlock.isDone = true;
    };
    unlock.isDone = false;
    return unlock;
  }
}

/** A locker, described by the shared lock that it belongs to and by whether it is that lock's read side. */
interface Part {
  readonly whole: SharedMutex | SharedRWMutex;
  readonly isReadSide: boolean;
}

function partOf(locker: SharedLocker): Part {
  if (locker instanceof SharedMutex || locker instanceof SharedRWMutex) {
    return { whole: locker, isReadSide: false };
  }
  if (locker instanceof ReadSide) return { whole: locker.rw, isReadSide: true };
  throw new NotALockerError("SharedCond", locker, "a SharedMutex, a SharedRWMutex");
}

function lockerOf({ agent, address }: SharedLocation): SharedLocker {
  const { words } = agent.heap;
  const of = words[address + LOCKER] as number;
  agent.handles.refer(of);
  const whole = agent.handles.arrive(of) as SharedMutex | SharedRWMutex;
  return words[address + IS_READ_SIDE] === 1 ? (whole as SharedRWMutex).rLocker() : whole;
}

registerShared(
  plan,
  (at) => new SharedCond(at),
  (agent, address) => agent.handles.drop(agent.heap.words[address + LOCKER] as number),
);

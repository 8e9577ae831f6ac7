/**
 * Python's `threading.Lock`, shared between OS threads. Its steps are in workers/sync/mutex.ts.
 *
 * Invariants:
 * - No thread waits for the lock while it is unlocked.
 * - `release` hands the lock to the waiter that has waited longest, on any thread. It stays locked, so no
 *   other can take it in between.
 * - Any thread may release the lock. It records the thread that acquired it, but only to notice when that
 *   thread dies.
 */

import {
  KIND,
  locationOf,
  mutex,
  registerShared,
  type SharedLocation,
} from "../../workers/index.ts";
import { RuntimeError } from "../errors.ts";
import { IS_OWNED, RELEASE_SAVE } from "../lockable.ts";
import { SharedLockable } from "./shared-lockable.ts";

const plan = { kind: KIND.lock, words: mutex.MUTEX_WORDS };
const steps = {
  acquire: mutex.lockMutex,
  release: mutex.unlockMutex,
  reason: "Lock.acquire",
} as const;

/**
 * A lock that one thread at a time can hold, and any thread can release. To share it, pass it to an OsThread
 * as an argument, or send it through a SharedQueue.
 */
export class SharedLock extends SharedLockable {
  /** @param at for internal use: the address of an existing lock. */
  constructor(at?: SharedLocation) {
    super(at, plan, steps);
  }

  /**
   * Releases the lock, and hands it to the thread that has waited longest.
   *
   * @throws {RuntimeError} if it is not locked.
   */
  override release(): void {
    if (!this.tryRelease(1)) throw new RuntimeError("release unlocked lock");
  }

  /** Reports whether the lock is held. */
  override locked(): boolean {
    return this.word(mutex.OWNER) !== 0;
  }

  override toString(): string {
    return `<${this.locked() ? "locked" : "unlocked"} SharedLock>`;
  }

  override describe(): string {
    return `shared lock ${locationOf(this).address}`;
  }

  // A lock without an owner counts as held by the caller, as in CPython's Condition.
  override [IS_OWNED](): boolean {
    return this.locked();
  }

  override [RELEASE_SAVE](): number {
    this.release();
    return 1;
  }
}

registerShared(plan, (at) => new SharedLock(at));

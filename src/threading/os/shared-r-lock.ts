/**
 * Python's `threading.RLock`, shared between OS threads. Its steps are in workers/sync/r-lock.ts.
 *
 * Invariants:
 * - It has an owner exactly while its depth is above 0. Only the owner may release it.
 * - The owner is one Thread of one OS thread. Making or receiving the lock starts to track Threads (../identity.ts).
 */

import { currentGoroutine } from "../../runtime/running.ts";
import { isMainThread } from "../../runtime/threads.ts";
import {
  KIND,
  locationOf,
  registerShared,
  rLock,
  type SharedLocation,
} from "../../workers/index.ts";
import { RuntimeError } from "../errors.ts";
import { caller, track, untrackedAlive } from "../identity.ts";
import { IS_OWNED, RELEASE_SAVE } from "../lockable.ts";
import { CHECK_MAY_BLOCK, SharedLockable } from "./shared-lockable.ts";

/** Returns the id of the calling Thread, in 32 bits. */
function callerId(): number {
  // A worker may receive the lock too late to track its target. While no other Thread is untracked, that must be the caller.
  const unknown = isMainThread || currentGoroutine() !== null ? [] : untrackedAlive();
  return ((unknown.length === 1 && unknown[0]) || caller()).id | 0;
}

const plan = { kind: KIND.rLock, words: rLock.R_LOCK_WORDS };
const steps = {
  acquire: rLock.acquireRLock,
  release: rLock.releaseRLock,
  callerId,
  reason: "RLock.acquire",
} as const;

/**
 * A reentrant lock: the Thread that holds it can acquire it again, and must release it as often as it acquired it. It keeps
 * apart both OS threads and the Threads of one OS thread. Like an RLock, it throws a ThreadIdentityError if it cannot tell
 * which Thread is calling.
 *
 * While an OS thread blocks, none of its Threads can run. So `acquireSync` without a timeout, and a condition's `waitSync`,
 * throw a RuntimeError if another Thread of the same OS thread holds the lock or waits for it.
 */
export class SharedRLock extends SharedLockable {
  /**
   * @param at for internal use: the address of an existing lock.
   * @throws {SharedMemoryError} if the process has no shared memory left for it.
   */
  constructor(at?: SharedLocation) {
    super(at, plan, steps);
    track();
  }

  /**
   * Undoes one acquire. The last one hands the lock to the thread that has waited longest.
   *
   * @throws {RuntimeError} if the calling thread does not hold the lock.
   */
  override release(): void {
    this.#release(1);
  }

  #release(depth: number): void {
    if (!this.tryRelease(depth)) {
      throw new RuntimeError("cannot release un-acquired lock");
    }
  }

  /** Reports whether the lock is held. */
  override locked(): boolean {
    return this.word(rLock.OWNER) !== 0;
  }

  override toString(): string {
    const owner = this.word(rLock.OWNER);
    const state = owner === 0 ? "unlocked" : "locked";
    return `<${state} SharedRLock owner=${owner === 0 ? "none" : owner} count=${this.word(rLock.DEPTH)}>`;
  }

  override describe(): string {
    return `shared rlock ${locationOf(this).address}`;
  }

  override [IS_OWNED](): boolean {
    return this.word(rLock.OWNER) === this.thread && this.word(rLock.GOROUTINE) === callerId();
  }

  override [RELEASE_SAVE](): number {
    const depth = this.word(rLock.DEPTH);
    this.#release(depth);
    return depth;
  }

  /** @internal */
  override [CHECK_MAY_BLOCK](method: string): void {
    const isSiblings = this.word(rLock.OWNER) === this.thread && !this[IS_OWNED]();
    if (!isSiblings && this.waiting.empty) return;
    throw new RuntimeError(
      `${method} would never return: another Thread of this OS thread ${isSiblings ? "holds" : "waits for"} ${this.describe()}, and cannot run while this one blocks; await the method without Sync`,
    );
  }
}

registerShared(plan, (at) => new SharedRLock(at));

/**
 * Python's `threading.RLock`, shared between OS threads. Its steps are in workers/sync/r-lock.ts.
 *
 * Invariants:
 * - It has an owner exactly while its depth is above 0. Only the owner may release it.
 * - The owner is an OS thread, with everything that runs on it.
 */

import {
  DONE,
  KIND,
  locationOf,
  registerShared,
  rLock,
  type SharedLocation,
} from "../../workers/index.ts";
import { RuntimeError } from "../errors.ts";
import { ACQUIRE_RESTORE, ACQUIRE_RESTORE_SYNC, IS_OWNED, RELEASE_SAVE } from "../lockable.ts";
import { SharedLockable } from "./shared-lockable.ts";

const plan = { kind: KIND.rLock, words: rLock.R_LOCK_WORDS };
const steps = {
  acquire: rLock.acquireRLock,
  release: rLock.releaseRLock,
  depth: 1,
  reason: "RLock.acquire",
} as const;

/**
 * A reentrant lock: the OS thread that holds it can acquire it again, and must release it as often as it
 * acquired it.
 *
 * Unlike an RLock, it does not keep apart the Threads or async functions of one OS thread: while one of them holds it,
 * the others can acquire and release it too. Use a SharedLock if they must exclude each other.
 */
export class SharedRLock extends SharedLockable {
  /**
   * @param at for internal use: the address of an existing lock.
   * @throws {SharedMemoryError} if the process has no shared memory left for it.
   */
  constructor(at?: SharedLocation) {
    super(at, plan, steps);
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
    if (this.releasing.take(this.thread, depth) !== DONE) {
      throw new RuntimeError("cannot release un-acquired lock");
    }
  }

  /** Reports whether the lock is held. */
  override locked(): boolean {
    return this.word(rLock.OWNER) !== 0;
  }

  /** True if a thread died while it held the lock, until the next release. */
  override get ownerDied(): boolean {
    return this.word(rLock.OWNER_DIED) === 1;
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
    return this.word(rLock.OWNER) === this.thread;
  }

  override [RELEASE_SAVE](): number {
    const depth = this.word(rLock.DEPTH);
    this.#release(depth);
    return depth;
  }

  override async [ACQUIRE_RESTORE](depth: number): Promise<void> {
    await this.acquiring.enter(this.acquiring.request(this.thread, depth));
  }

  override [ACQUIRE_RESTORE_SYNC](depth: number): void {
    this.acquiring.block("waitSync", this.acquiring.request(this.thread, depth));
  }
}

registerShared(plan, (at) => new SharedRLock(at));

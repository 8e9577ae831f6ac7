/**
 * Python's `threading.RLock`.
 *
 * Invariants:
 * - It has an owner exactly while its depth is above 0. Only the owner may release it.
 * - No thread waits while there is no owner. The last `release` hands the lock to the thread that has waited
 *   longest.
 * - Making one starts to track threads, since it needs to know the caller (identity.ts).
 */

import { park, parkAsync, postponedPromise, proceed, ready } from "../runtime/scheduler.ts";
import {
  type AnyGoroutine,
  VALUE,
  type WaitedOn,
  type Waiter,
  WaitQueue,
} from "../runtime/waiter.ts";
import { RuntimeError } from "./errors.ts";
import { caller, goroutineOf, track } from "./identity.ts";
import { ACQUIRE_RESTORE, Held, IS_OWNED, Lockable, RELEASE_SAVE } from "./lockable.ts";
import { checkLockTimeout, parkFor } from "./timeout.ts";

/**
 * A reentrant lock: its owner can acquire it again, and must release it as often as it acquired it.
 *
 * Two async functions that one thread runs concurrently (`Promise.all([f(), g()])`) belong to the same
 * thread, so an RLock does not keep them apart.
 */
export class RLock extends Lockable implements WaitedOn {
  readonly #queue: WaitQueue = new WaitQueue("RLock.acquire", this);
  #owner: AnyGoroutine | null = null;
  #depth = 0;
  // The depths to restore for waiters that return from a Condition; all others get 1.
  readonly #depths: Map<Waiter, number> = new Map();

  constructor() {
    super();
    track();
  }

  /**
   * Acquires the lock, waiting while another thread holds it.
   *
   * @throws {ThreadIdentityError} (as a rejection) if the calling thread is not known.
   */
  override acquire(): Promise<Held>;
  /**
   * Acquires the lock within `timeoutMs` milliseconds, or returns false. With `undefined` it waits without limit.
   *
   * @throws {ValueError} (as a rejection) if `timeoutMs` is negative or NaN.
   */
  override acquire(timeoutMs: number | undefined): Promise<Held | false>;
  override async acquire(timeoutMs?: number): Promise<Held | false> {
    if (timeoutMs !== undefined) checkLockTimeout("RLock.acquire: timeoutMs", timeoutMs);
    if (this.#take()) return proceed() ? new Held(this) : postponedPromise(new Held(this));
    if (timeoutMs === undefined) return parkAsync<Held>(this.#queue, VALUE, new Held(this));
    return timeoutMs === 0
      ? false
      : parkFor<Held | false>(this.#queue, new Held(this), timeoutMs, false);
  }

  /**
   * Acquires the lock if no other thread holds it; returns false otherwise.
   *
   * @throws {ThreadIdentityError} if the calling thread is not known.
   */
  override tryAcquire(): Held | false {
    return this.#take() && new Held(this);
  }

  #take(): boolean {
    const me = caller();
    if (this.#owner !== null && this.#owner !== me) return false;
    this.#owner = me;
    this.#depth++;
    return true;
  }

  /**
   * Undoes one acquire. The last one hands the lock to the thread that has waited longest.
   *
   * @throws {RuntimeError} if the calling thread does not hold the lock.
   * @throws {ThreadIdentityError} if the calling thread is not known.
   */
  override release(): void {
    if (this.#owner === null || this.#owner !== caller()) {
      throw new RuntimeError("cannot release un-acquired lock");
    }
    this.#depth--;
    if (this.#depth === 0) this.#handOn();
  }

  #handOn(): void {
    const next = this.#queue.shift();
    if (next === null) this.#owner = null;
    else this.#grant(next);
  }

  #grant(w: Waiter): void {
    this.#owner = goroutineOf(w);
    this.#depth = this.#depths.get(w) ?? 1;
    this.#depths.delete(w);
    ready(w);
  }

  /** Reports whether the lock is held. */
  override locked(): boolean {
    return this.#owner !== null;
  }

  override toString(): string {
    const state = this.#owner === null ? "unlocked" : "locked";
    return `<${state} RLock owner=${this.#owner?.name ?? "none"} count=${this.#depth}>`;
  }

  describe(): string {
    return this.toString();
  }

  override [IS_OWNED](): boolean {
    return this.#owner !== null && this.#owner === caller();
  }

  override [RELEASE_SAVE](): number {
    const depth = this.#depth;
    this.#depth = 0;
    this.#handOn();
    return depth;
  }

  override [ACQUIRE_RESTORE](w: Waiter, depth: number): void {
    this.#depths.set(w, depth);
    if (this.#owner === null) this.#grant(w);
    else park(w, this.#queue);
  }
}

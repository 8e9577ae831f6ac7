/**
 * Tracks the *children* of this thread: the worker threads that it has started and that have not ended. It must clean
 * up after a child that dies. The platform reports an end as an event, but a blocked thread gets no events, so it
 * polls.
 *
 * Invariant: a thread's children have all ended by the time that it has ended.
 */

import { realMs } from "../../runtime/time/time-slice.ts";
import { isDead, markDead, parentOf } from "./thread-records.ts";

/** A thread, as seen by the one that has started it. */
export interface Child {
  /** Reports whether it has ended. Always false on platforms that report this only as an event. */
  hasEnded(): boolean;
  /** Cleans up after it. Must not run user code. */
  recover(): void;
}

/**
 * The first and the longest interval at which a blocked thread checks its children. It grows with each check, because a
 * check leaves a message in the memory of every child.
 */
const CHECK_MS = 500;
const LAST_CHECK_MS = 8000;
const GROWTH = 1.25;

const children: Map<number, Child> = new Map();
let checkedMs = 0;
let intervalMs = CHECK_MS;

export function addChild(number: number, child: Child): void {
  children.set(number, child);
  intervalMs = CHECK_MS;
}

/** Cleans up after a child that has ended, unless that has been done. */
export function recoverChild(number: number): void {
  const child = children.get(number);
  children.delete(number);
  child?.recover();
}

/** Cleans up after all children that have ended. */
export function recoverChildren(): void {
  for (const [number, child] of [...children]) if (child.hasEnded()) recoverChild(number);
}

/** Returns how long a thread may block before it calls `childHasEnded`. */
export function untilCheckMs(): number {
  return children.size === 0 ? Number.POSITIVE_INFINITY : intervalMs;
}

/** Reports whether a child has ended. To be cheap, it does not check again before the interval has passed. */
export function childHasEnded(): boolean {
  const nowMs = realMs();
  if (nowMs - checkedMs < intervalMs) return false;
  checkedMs = nowMs;
  intervalMs = Math.min(intervalMs * GROWTH, LAST_CHECK_MS);
  return [...children.values()].some((child) => child.hasEnded());
}

/**
 * Marks the children that have ended as dead, so that their locks can be broken. Cleaning up after them would take
 * locks, some of which this thread may hold.
 */
export function markEndedChildren(words: Int32Array): void {
  for (const [number, child] of children) {
    if (!isDead(words, number) && child.hasEnded()) markDead(words, number);
  }
}

/** Reports whether a thread has died, or the one that has started it. */
export function hasDied(words: Int32Array, number: number): boolean {
  if (isDead(words, number)) return true;
  const parent = parentOf(words, number);
  return parent !== 0 && hasDied(words, parent);
}

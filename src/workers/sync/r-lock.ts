/**
 * The algorithm of shared reentrant locks: Python's threading.RLock, as steps of a shared monitor.
 *
 * Invariants:
 * - The lock has an owner, a thread, exactly while its depth is above 0. Only the owner can release it.
 * - Nobody waits while it has no owner: the last release hands it to the thread that has waited longest.
 * - OWNER_DIED is 1 from the death of the owner until the next owner has released the lock.
 */

import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { dequeue, QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { amountOf, DONE, MONITOR_WORDS, requesterOf, wake } from "./monitor.ts";

/** The number of the thread that holds it, or 0. */
export const OWNER: number = MONITOR_WORDS;
/** The number of times that the owner has acquired it. */
export const DEPTH: number = OWNER + 1;
export const OWNER_DIED: number = DEPTH + 1;
export const WAITING: number = OWNER_DIED + 1;

export const R_LOCK_WORDS: number = WAITING + QUEUE_WORDS;

/** The outcome of a release by a thread that does not hold the lock. */
export const NOT_OWNED = -1;

/** Acquires the lock as many times as requested. */
export function acquireRLock(words: Int32Array, lock: MonitorAddress, entry: EntryAddress): number {
  const owner = words[lock + OWNER] as number;
  if (owner !== 0 && owner !== requesterOf(words, entry)) return lock + WAITING;
  words[lock + OWNER] = requesterOf(words, entry);
  words[lock + DEPTH] = (words[lock + DEPTH] as number) + amountOf(words, entry);
  return DONE;
}

/** Releases the lock as many times as requested. The thread must have acquired it at least that often. */
export function releaseRLock(words: Int32Array, lock: MonitorAddress, entry: EntryAddress): number {
  if (words[lock + OWNER] !== requesterOf(words, entry)) return NOT_OWNED;
  words[lock + DEPTH] = (words[lock + DEPTH] as number) - amountOf(words, entry);
  if (words[lock + DEPTH] !== 0) return DONE;
  words[lock + OWNER_DIED] = 0;
  handOver(words, lock);
  return DONE;
}

/** Hands the lock to the next waiter if the thread `dead`, which has died, held it. */
export function recoverRLock(words: Int32Array, lock: MonitorAddress, dead: number): void {
  if (words[lock + OWNER] !== dead) return;
  words[lock + OWNER_DIED] = 1;
  handOver(words, lock);
}

function handOver(words: Int32Array, lock: MonitorAddress): void {
  const next = dequeue(words, lock + WAITING);
  words[lock + OWNER] = next === 0 ? 0 : requesterOf(words, next);
  words[lock + DEPTH] = next === 0 ? 0 : amountOf(words, next);
  if (next !== 0) wake(words, lock, next, DONE);
}

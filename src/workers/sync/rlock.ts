/**
 * The algorithm of shared reentrant locks: Python's threading.RLock, as steps of a shared monitor.
 *
 * Invariants:
 * - The lock has an owner, one goroutine of one thread, exactly while its depth is above 0. Only
 *   the owner can release it.
 * - Nobody waits while it has no owner: the last release hands it to the goroutine that has waited longest.
 * - The death of the owner's thread poisons it (poison.ts).
 */

import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { amountOf, DONE, goroutineOf, requesterOf, wake } from "./monitor.ts";
import { dequeueAdmitted, isRefused, LOCK_WORDS, POISONED } from "./poison.ts";

/** The number of the thread that holds it, or 0. */
export const OWNER: number = LOCK_WORDS;
/** The id of the goroutine of that thread that holds it. */
export const GOROUTINE: number = OWNER + 1;
/** The number of times that the owner has acquired it. */
export const DEPTH: number = GOROUTINE + 1;
export const WAITING: number = DEPTH + 1;

export const R_LOCK_WORDS: number = WAITING + QUEUE_WORDS;

/** The outcome of a release by anyone but the owner. */
const NOT_OWNED = -1;

/** Acquires the lock as many times as requested. */
export function acquireRLock(words: Int32Array, lock: MonitorAddress, entry: EntryAddress): number {
  if (!isOwner(words, lock, entry)) {
    if (words[lock + OWNER] !== 0) return lock + WAITING;
    if (isRefused(words, lock, entry)) return POISONED;
  }
  grant(words, lock, entry);
  return DONE;
}

/** Releases the lock as many times as requested. The owner must have acquired it at least that often. */
export function releaseRLock(words: Int32Array, lock: MonitorAddress, entry: EntryAddress): number {
  if (!isOwner(words, lock, entry)) return NOT_OWNED;
  words[lock + DEPTH] = (words[lock + DEPTH] as number) - amountOf(words, entry);
  if (words[lock + DEPTH] !== 0) return DONE;
  handOver(words, lock);
  return DONE;
}

/** Releases the lock if the thread `dead`, which has died, held it. */
export function recoverRLock(words: Int32Array, lock: MonitorAddress, dead: number): void {
  if (words[lock + OWNER] !== dead) return;
  words[lock + DEPTH] = 0;
  handOver(words, lock);
}

function isOwner(words: Int32Array, lock: MonitorAddress, entry: EntryAddress): boolean {
  return (
    words[lock + OWNER] === requesterOf(words, entry) &&
    words[lock + GOROUTINE] === goroutineOf(words, entry)
  );
}

function grant(words: Int32Array, lock: MonitorAddress, entry: EntryAddress): void {
  words[lock + OWNER] = requesterOf(words, entry);
  words[lock + GOROUTINE] = goroutineOf(words, entry);
  words[lock + DEPTH] = (words[lock + DEPTH] as number) + Math.abs(amountOf(words, entry));
}

function handOver(words: Int32Array, lock: MonitorAddress): void {
  const next = dequeueAdmitted(words, lock, lock + WAITING);
  if (next === 0) {
    words[lock + OWNER] = 0;
    return;
  }
  grant(words, lock, next);
  wake(words, lock, next, DONE);
}

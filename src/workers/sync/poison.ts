/**
 * The poisoning of locks, as in Rust. A thread that dies while it holds a lock may leave the
 * guarded state half changed. So the lock is released for it, but is *poisoned* until the program
 * has repaired that state.
 *
 * Invariants:
 * - Every kind of lock begins with the word IS_POISONED.
 * - Where an ordinary request would get a poisoned lock, it ends with POISONED instead, and holds nothing.
 * - A request with a negative amount gets the lock despite the poison. A repair needs that, and so
 *   does the end of a wait for a condition, whose caller will release the lock however the wait
 *   ends. Releasing it does not remove the poison.
 */

import type { EntryAddress, MonitorAddress, QueueAddress } from "../memory/addresses.ts";
import { dequeue } from "../waiting/wait-queue.ts";
import { amountOf, DONE, MONITOR_WORDS, wake } from "./monitor.ts";

export const IS_POISONED: number = MONITOR_WORDS;

/** The offset of the words that belong to the kind of lock. */
export const LOCK_WORDS: number = IS_POISONED + 1;

/** The outcome of a request that the poison has refused. */
export const POISONED = -2;

/** The amount of a request to take a lock once, even if it is poisoned. */
export const DESPITE_POISON = -1;

export function isRefused(words: Int32Array, lock: MonitorAddress, entry: EntryAddress): boolean {
  return words[lock + IS_POISONED] === 1 && amountOf(words, entry) >= 0;
}

/** Like `dequeue`, but first ends the waits that the poison refuses. */
export function dequeueAdmitted(
  words: Int32Array,
  lock: MonitorAddress,
  queue: QueueAddress,
): EntryAddress {
  let entry = dequeue(words, queue);
  for (; entry !== 0 && isRefused(words, lock, entry); entry = dequeue(words, queue))
    wake(words, lock, entry, POISONED);
  return entry;
}

/** The step that ends a repair. The caller holds the lock. */
export function removePoison(words: Int32Array, lock: MonitorAddress): number {
  words[lock + IS_POISONED] = 0;
  return DONE;
}

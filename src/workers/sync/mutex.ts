/**
 * The algorithm of shared mutexes: Go's sync.Mutex and Python's threading.Lock, as steps of a shared monitor.
 *
 * Invariants:
 * - A locked mutex has an owner, the thread that locked it. Any thread may unlock it.
 * - Nobody waits for an unlocked mutex: `unlock` hands it to the goroutine that has waited longest.
 * - OWNER_DIED is 1 from the death of the owner until the next unlock. The guarded state may be half changed.
 */

import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { dequeue, QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { DONE, MONITOR_WORDS, requesterOf, wake } from "./monitor.ts";

/** The number of the thread that has locked it, or 0. */
export const OWNER: number = MONITOR_WORDS;
export const OWNER_DIED: number = OWNER + 1;
export const WAITING: number = OWNER_DIED + 1;

export const MUTEX_WORDS: number = WAITING + QUEUE_WORDS;

/** The outcome of unlocking an unlocked mutex. */
export const NOT_LOCKED = -1;

/** Locks the mutex for the requesting thread. */
export function lockMutex(words: Int32Array, mutex: MonitorAddress, entry: EntryAddress): number {
  if (words[mutex + OWNER] !== 0) return mutex + WAITING;
  words[mutex + OWNER] = requesterOf(words, entry);
  return DONE;
}

/** Unlocks the mutex. Returns NOT_LOCKED if it is not locked. */
export function unlockMutex(words: Int32Array, mutex: MonitorAddress): number {
  if (words[mutex + OWNER] === 0) return NOT_LOCKED;
  words[mutex + OWNER_DIED] = 0;
  handOver(words, mutex);
  return DONE;
}

function handOver(words: Int32Array, mutex: MonitorAddress): void {
  const next = dequeue(words, mutex + WAITING);
  words[mutex + OWNER] = next === 0 ? 0 : requesterOf(words, next);
  if (next !== 0) wake(words, mutex, next, DONE);
}

/** Hands the mutex to the next waiter if the thread `dead`, which has died, had locked it. */
export function recoverMutex(words: Int32Array, mutex: MonitorAddress, dead: number): void {
  if (words[mutex + OWNER] !== dead) return;
  words[mutex + OWNER_DIED] = 1;
  handOver(words, mutex);
}

/**
 * The algorithm of shared mutexes: Go's sync.Mutex and Python's threading.Lock, as steps of a shared monitor.
 *
 * Invariants:
 * - A locked mutex has an owner, the thread that locked it. Any thread may unlock it.
 * - Nobody waits for an unlocked mutex: `unlock` hands it to the goroutine that has waited longest.
 * - The death of the owner poisons it (poison.ts).
 */

import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { DONE, requesterOf, wake } from "./monitor.ts";
import { dequeueAdmitted, isRefused, LOCK_WORDS, POISONED } from "./poison.ts";

/** The number of the thread that has locked it, or 0. */
export const OWNER: number = LOCK_WORDS;
export const WAITING: number = OWNER + 1;

export const MUTEX_WORDS: number = WAITING + QUEUE_WORDS;

/** The outcome of unlocking an unlocked mutex. */
const NOT_LOCKED = -1;

/** Locks the mutex for the requesting thread. */
export function lockMutex(words: Int32Array, mutex: MonitorAddress, entry: EntryAddress): number {
  if (words[mutex + OWNER] !== 0) return mutex + WAITING;
  if (isRefused(words, mutex, entry)) return POISONED;
  words[mutex + OWNER] = requesterOf(words, entry);
  return DONE;
}

/** Unlocks the mutex. Returns NOT_LOCKED if it is not locked. */
export function unlockMutex(words: Int32Array, mutex: MonitorAddress): number {
  if (words[mutex + OWNER] === 0) return NOT_LOCKED;
  handOver(words, mutex);
  return DONE;
}

function handOver(words: Int32Array, mutex: MonitorAddress): void {
  const next = dequeueAdmitted(words, mutex, mutex + WAITING);
  words[mutex + OWNER] = next === 0 ? 0 : requesterOf(words, next);
  if (next !== 0) wake(words, mutex, next, DONE);
}

/** Unlocks the mutex if the thread `dead`, which has died, had locked it. */
export function recoverMutex(words: Int32Array, mutex: MonitorAddress, dead: number): void {
  if (words[mutex + OWNER] !== dead) return;
  handOver(words, mutex);
}

/**
 * The algorithm of SharedOnce: Go's sync.Once, as steps of a shared monitor.
 *
 * Invariants:
 * - At most one caller at a time runs its function. Once that function has ended, however it ended, no other
 *   will run.
 * - Others wait only while a function runs. If its thread dies meanwhile, the caller that has waited longest
 *   runs its own function.
 */

import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { dequeue, QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { DONE, MONITOR_WORDS, requesterOf, wake, wakeAll } from "./monitor.ts";

/** FRESH, RUNNING or FINISHED. */
const STAGE: number = MONITOR_WORDS;
/** The number of the thread that runs the function. */
const RUNNER: number = STAGE + 1;
export const WAITING: number = RUNNER + 1;

export const ONCE_WORDS: number = WAITING + QUEUE_WORDS;

const FRESH = 0;
const RUNNING = 1;
const FINISHED = 2;

/** The outcome for the caller that must run its function. For others, a function has run. */
export const MUST_RUN = -1;

/** Waits until a function has run. Returns MUST_RUN if the caller must run its own. */
export function enterOnce(words: Int32Array, once: MonitorAddress, entry: EntryAddress): number {
  if (words[once + STAGE] === FINISHED) return DONE;
  if (words[once + STAGE] === RUNNING) return once + WAITING;
  words[once + STAGE] = RUNNING;
  words[once + RUNNER] = requesterOf(words, entry);
  return MUST_RUN;
}

/** Reports the end of the function and wakes all waiters. */
export function leaveOnce(words: Int32Array, once: MonitorAddress): number {
  words[once + STAGE] = FINISHED;
  wakeAll(words, once, once + WAITING, DONE);
  return DONE;
}

/** Reports whether the thread numbered `thread` is running its function. */
export function isRunBy(words: Int32Array, once: MonitorAddress, thread: number): boolean {
  return words[once + STAGE] === RUNNING && words[once + RUNNER] === thread;
}

/** If the thread `dead` died while running its function, lets the next waiter run its own. */
export function recoverOnce(words: Int32Array, once: MonitorAddress, dead: number): void {
  if (!isRunBy(words, once, dead)) return;
  const next = dequeue(words, once + WAITING);
  if (next === 0) {
    words[once + STAGE] = FRESH;
    return;
  }
  words[once + RUNNER] = requesterOf(words, next);
  wake(words, once, next, MUST_RUN);
}

/**
 * The algorithm of shared condition variables: Go's sync.Cond and Python's Condition, as steps of a shared
 * monitor. The associated lock is a separate monitor: a goroutine joins the queue of the condition before it
 * releases the lock, and locks it again after it was woken.
 *
 * Invariants:
 * - There are no spurious and no lost wake-ups: a notify that finds a waiter ends that wait.
 * - The goroutine that has waited longest is woken first.
 */

import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { dequeue, QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { amountOf, DONE, MONITOR_WORDS, wake } from "./monitor.ts";

export const WAITING: number = MONITOR_WORDS;

export const CONDITION_WORDS: number = WAITING + QUEUE_WORDS;

/** The amount that wakes all waiters. */
export const ALL = 0x7fff_ffff;

/** Waits for a notify. */
export function waitForNotify(_words: Int32Array, condition: MonitorAddress): number {
  return condition + WAITING;
}

/**
 * Wakes as many waiters as requested, or all if there are fewer. Those that have waited longest come first.
 */
export function notify(words: Int32Array, condition: MonitorAddress, entry: EntryAddress): number {
  for (let left = amountOf(words, entry); left > 0; left--) {
    const waiter = dequeue(words, condition + WAITING);
    if (waiter === 0) break;
    wake(words, condition, waiter, DONE);
  }
  return DONE;
}

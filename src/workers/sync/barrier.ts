/**
 * The algorithm of shared barriers: Python's threading.Barrier, as steps of a shared monitor.
 *
 * Invariants:
 * - COUNT threads have arrived in this generation, and all of them wait. The last one to arrive ends the generation
 *   and all waits in one step.
 * - A broken barrier has no waiters and stays broken until it is reset.
 */

import type { MonitorAddress } from "../memory/addresses.ts";
import { dequeue, QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { DONE, MONITOR_WORDS, wake, wakeAll } from "./monitor.ts";

export const PARTIES: number = MONITOR_WORDS;
export const COUNT: number = PARTIES + 1;
export const IS_BROKEN: number = COUNT + 1;
export const WAITING: number = IS_BROKEN + 1;

export const BARRIER_WORDS: number = WAITING + QUEUE_WORDS;

/**
 * The outcome if the barrier is broken, now or during the wait, or is reset during the wait. Otherwise, the
 * outcome of a wait is the number of threads that arrived before this one.
 */
export const BROKEN = -1;

/** The outcome for the last thread to arrive, which does not wait. */
export const LAST = -2;

/** Arrives at the barrier and waits for all others. */
export function arrive(words: Int32Array, barrier: MonitorAddress): number {
  if (words[barrier + IS_BROKEN] !== 0) return BROKEN;
  const count = (words[barrier + COUNT] as number) + 1;
  if (count < (words[barrier + PARTIES] as number)) {
    words[barrier + COUNT] = count;
    return barrier + WAITING;
  }
  words[barrier + COUNT] = 0;
  const queue = barrier + WAITING;
  let index = 0;
  for (let entry = dequeue(words, queue); entry !== 0; entry = dequeue(words, queue)) {
    wake(words, barrier, entry, index++);
  }
  return LAST;
}

/** Breaks the barrier. Waits end with BROKEN, now and later. */
export function abort(words: Int32Array, barrier: MonitorAddress): number {
  words[barrier + IS_BROKEN] = 1;
  return dismiss(words, barrier);
}

/** Returns the barrier to its initial state. Current waits end with BROKEN. */
export function reset(words: Int32Array, barrier: MonitorAddress): number {
  words[barrier + IS_BROKEN] = 0;
  return dismiss(words, barrier);
}

/**
 * Breaks the barrier if a thread died while it waited there, since the next generation could never be complete.
 */
export function recoverBarrier(
  words: Int32Array,
  barrier: MonitorAddress,
  _dead: number,
  waits: number,
): void {
  if (waits > 0) abort(words, barrier);
}

function dismiss(words: Int32Array, barrier: MonitorAddress): number {
  words[barrier + COUNT] = 0;
  wakeAll(words, barrier, barrier + WAITING, BROKEN);
  return DONE;
}

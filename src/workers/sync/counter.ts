/**
 * The algorithm of shared counters that others wait for to become 0, as steps of a shared monitor. It
 * implements Go's sync.WaitGroup, Python's Event (0 if set, else 1), and the end of contexts and threads.
 *
 * Invariants:
 * - The counter is never negative.
 * - Nobody waits while it is 0: the step that makes it 0 ends all waits.
 */

import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { amountOf, DONE, MONITOR_WORDS, wakeAll } from "./monitor.ts";

export const COUNT: number = MONITOR_WORDS;
export const WAITING: number = COUNT + 1;

export const COUNTER_WORDS: number = WAITING + QUEUE_WORDS;

/** The outcome if a change would make the counter negative or too large for Go's 32 bits. */
const OUT_OF_RANGE = -1;

/** The outcome for those that had to wait. */
export const WAITED = 1;

const MOST = 0x7fff_ffff;

/** Waits until the counter is 0. */
export function waitForZero(words: Int32Array, counter: MonitorAddress): number {
  return words[counter + COUNT] === 0 ? DONE : counter + WAITING;
}

/**
 * Adds the requested amount, which may be negative. Returns OUT_OF_RANGE, with nothing changed, if the result
 * is out of range.
 */
export function add(words: Int32Array, counter: MonitorAddress, entry: EntryAddress): number {
  const count = (words[counter + COUNT] as number) + amountOf(words, entry);
  return count < 0 || count > MOST ? OUT_OF_RANGE : change(words, counter, count);
}

/** Sets the counter to the requested amount. */
export function setCount(words: Int32Array, counter: MonitorAddress, entry: EntryAddress): number {
  return change(words, counter, amountOf(words, entry));
}

/** Sets the counter to 0. */
export function finish(words: Int32Array, counter: MonitorAddress): number {
  return change(words, counter, 0);
}

function change(words: Int32Array, counter: MonitorAddress, count: number): number {
  words[counter + COUNT] = count;
  if (count === 0) wakeAll(words, counter, counter + WAITING, WAITED);
  return DONE;
}

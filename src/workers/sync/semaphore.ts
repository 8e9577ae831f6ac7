/**
 * The algorithm of shared semaphores, as steps of a shared monitor: golang.org/x/sync/semaphore, and Python's
 * threading.Semaphore, which has no limit.
 *
 * Invariants:
 * - FREE is between 0 and the LIMIT, if there is one. The rest is held by the holders.
 * - FIFO: while the first waiter does not fit, none behind it is served, however little it requests.
 * - Nobody waits who could be served. Requests above the LIMIT wait in a queue of their own and block nobody.
 * - Without a LIMIT there are no holders: an acquired amount is simply gone.
 */

import type { EntryAddress, MonitorAddress } from "../memory/addresses.ts";
import { commit } from "../waiting/shared-waiter.ts";
import { firstOf, QUEUE_WORDS, unlink } from "../waiting/wait-queue.ts";
import { giveBack, hold, holderOf, takeAll } from "./holders.ts";
import { amountOf, DONE, MONITOR_WORDS, requesterOf, wake } from "./monitor.ts";

export const FREE: number = MONITOR_WORDS;
/** The size of the semaphore, or NO_LIMIT. */
export const LIMIT: number = FREE + 1;
export const HOLDERS: number = LIMIT + 1;
export const WAITING: number = HOLDERS + 1;
/** The queue for requests above the limit. */
export const OVERSIZED: number = WAITING + QUEUE_WORDS;

export const SEMAPHORE_WORDS: number = OVERSIZED + QUEUE_WORDS;

export const NO_LIMIT = -1;

/** The outcome of releasing more than is held. */
const TOO_MUCH = -1;

/** The maximum value of FREE. */
export const MOST = 0x7fff_ffff;

/** Makes a semaphore in zeroed memory. */
export function initSemaphore(
  words: Int32Array,
  sem: MonitorAddress,
  free: number,
  limit: number,
): void {
  words[sem + FREE] = free;
  words[sem + LIMIT] = limit;
}

export function acquire(words: Int32Array, sem: MonitorAddress, entry: EntryAddress): number {
  const amount = amountOf(words, entry);
  const limit = words[sem + LIMIT] as number;
  if (limit !== NO_LIMIT && amount > limit) return sem + OVERSIZED;
  if (amount > (words[sem + FREE] as number) || firstOf(words, sem + WAITING) !== 0) {
    return sem + WAITING;
  }
  take(words, sem, entry);
  return DONE;
}

/** Releases the requested amount. Returns TOO_MUCH, with nothing released, if less is held. */
export function release(words: Int32Array, sem: MonitorAddress, entry: EntryAddress): number {
  const amount = amountOf(words, entry);
  const limit = words[sem + LIMIT] as number;
  const room = (limit === NO_LIMIT ? MOST : limit) - (words[sem + FREE] as number);
  if (amount > room) return TOO_MUCH;
  words[sem + FREE] = (words[sem + FREE] as number) + amount;
  if (limit !== NO_LIMIT) giveBack(words, sem + HOLDERS, requesterOf(words, entry), amount);
  return serve(words, sem);
}

/** Serves waiters in order until one does not fit. */
export function serve(words: Int32Array, sem: MonitorAddress): number {
  for (;;) {
    const entry = firstOf(words, sem + WAITING);
    if (entry === 0 || amountOf(words, entry) > (words[sem + FREE] as number)) return DONE;
    const isCommitted = commit(words, entry);
    unlink(words, entry);
    if (!isCommitted) continue;
    take(words, sem, entry);
    wake(words, sem, entry, DONE);
  }
}

/** Releases what the thread `dead` held, which has died and is in no queue any more. */
export function recoverSemaphore(words: Int32Array, sem: MonitorAddress, dead: number): void {
  const holder = holderOf(words, sem + HOLDERS, dead);
  if (holder !== 0) words[sem + FREE] = (words[sem + FREE] as number) + takeAll(words, holder);
  serve(words, sem);
}

function take(words: Int32Array, sem: MonitorAddress, entry: EntryAddress): void {
  const amount = amountOf(words, entry);
  words[sem + FREE] = (words[sem + FREE] as number) - amount;
  if (words[sem + LIMIT] !== NO_LIMIT) hold(words, requesterOf(words, entry), amount);
}

/**
 * Wait queues in shared memory: doubly linked lists of the entries of shared waiters. Channels, locks and
 * conditions all use them.
 *
 * Invariants:
 * - A queue and its entries are accessed only under the lock of the object that the queue belongs to.
 * - The order is FIFO. Adding, taking the first and removing are O(1).
 * - A queue may contain entries whose waits have ended elsewhere, or whose threads have died. Any thread that finds
 *   such an entry removes it.
 */

import type {
  EntryAddress,
  QueueAddress,
  RecordAddress,
  WaiterAddress,
} from "../memory/addresses.ts";
import {
  ARMED,
  cancel,
  commit,
  EARLIER,
  entryOf,
  LATER,
  QUEUE,
  STATE,
  threadOf,
  WAITER,
} from "./shared-waiter.ts";

const FIRST = 0;
const LAST = 1;

/** The size of a queue in words. Zeroed words are an empty queue. */
export const QUEUE_WORDS = 2;

/** Adds an entry of an armed waiter to the end of a queue. */
export function enqueue(
  words: Int32Array,
  queue: QueueAddress,
  waiter: WaiterAddress,
  index: number,
): void {
  const entry = entryOf(waiter, index);
  const last = words[queue + LAST] as number;
  words[entry + WAITER] = waiter;
  words[entry + QUEUE] = queue;
  words[entry + LATER] = 0;
  words[entry + EARLIER] = last;
  words[last === 0 ? queue + FIRST : last + LATER] = entry;
  words[queue + LAST] = entry;
}

/** Removes an entry from its queue, if it is in one. */
export function unlink(words: Int32Array, entry: EntryAddress): void {
  const queue = words[entry + QUEUE] as number;
  if (queue <= 0) return;
  const later = words[entry + LATER] as number;
  const earlier = words[entry + EARLIER] as number;
  words[earlier === 0 ? queue + FIRST : earlier + LATER] = later;
  words[later === 0 ? queue + LAST : later + EARLIER] = earlier;
  words[entry + QUEUE] = -queue;
}

/**
 * Removes and commits the first entry whose wait has not ended, and removes the ended ones before it. Returns
 * 0 if there is none.
 */
export function dequeue(words: Int32Array, queue: QueueAddress): EntryAddress {
  for (;;) {
    const entry = words[queue + FIRST] as number;
    if (entry === 0) return 0;
    // Commit first: if this thread dies before `unlink`, the committed entry can still be found.
    const isCommitted = commit(words, entry);
    unlink(words, entry);
    if (isCommitted) return entry;
  }
}

/** Returns the first entry whose wait has not ended, without removing it; 0 if there is none. */
export function firstOf(words: Int32Array, queue: QueueAddress): EntryAddress {
  for (;;) {
    const entry = words[queue + FIRST] as number;
    if (entry === 0) return 0;
    if (Atomics.load(words, (words[entry + WAITER] as number) + STATE) === ARMED) return entry;
    unlink(words, entry);
  }
}

/** Returns the entries of a queue, including those whose waits have ended. */
export function entriesOf(words: Int32Array, queue: QueueAddress): EntryAddress[] {
  const entries: number[] = [];
  for (let at = words[queue + FIRST] as number; at !== 0; at = words[at + LATER] as number)
    entries.push(at);
  return entries;
}

/** Ends and removes all waits of a dead thread, whose record is at `record`. Returns the removed entries. */
export function removeAllOf(
  words: Int32Array,
  queue: QueueAddress,
  record: RecordAddress,
): number[] {
  const removed: number[] = [];
  let entry = words[queue + FIRST] as number;
  while (entry !== 0) {
    const later = words[entry + LATER] as number;
    const waiter = words[entry + WAITER] as number;
    if (threadOf(words, waiter) === record) {
      cancel(words, waiter);
      unlink(words, entry);
      removed.push(entry);
    }
    entry = later;
  }
  return removed;
}

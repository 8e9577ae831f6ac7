/**
 * A shared waiter: one wait of one goroutine, in shared memory, where other threads can end it. It
 * corresponds to Go's sudog and its `selectDone` word (`runtime/runtime2.go`), for many threads. It consists
 * of a head and an entry for each queue that it is in. An entry holds the request: a value to send, or an
 * amount and its requester. A received value replaces the request.
 *
 * A waiter is *armed* while it waits. To *commit* an entry is to end the wait in favour of that entry. Suppose that a
 * select waits on two channels, and two threads send on them at the same moment. Each holds a different lock, and
 * each tries to change STATE from ARMED. One succeeds and hands over its value. The other drops the entry and looks
 * for another receiver.
 *
 * Invariants:
 * - The first thread that moves STATE from ARMED ends the wait; nobody changes it after that. So one
 *   compare-and-swap decides among all entries in all queues. The waiter's own thread cancels by the same
 *   operation.
 * - Between that operation and `deliver`, OUTCOME and NEXT belong to the thread that ended the wait. Before
 *   and after, they belong to the waiter's thread.
 * - An entry in a queue is accessed only under the lock of that queue. It is removed, and its QUEUE negated, by
 *   the thread that commits it or finds its wait ended, or by its own thread.
 * - A waiter is reused only after it was delivered or cancelled and all its entries have left their queues.
 */

import type { EntryAddress, QueueAddress, WaiterAddress } from "../memory/addresses.ts";
import { SLOT_WORDS } from "../wire/slot-layout.ts";

/** ARMED, CANCELLED, NOTICE, or the committed entry and the thread that committed it. Atomic. */
export const STATE = 0;
/** The number of entries while the waiter is armed. After that, the link in a list of waiters to deliver. */
export const NEXT = 1;
/** The record of the waiting thread. Negative once that thread has the delivered waiter back. */
export const THREAD = 2;
/**
 * The outcome of the wait: DIED, or a number whose meaning depends on the kind of monitor. In the notice of a
 * death, the number of the dead thread.
 */
export const OUTCOME = 3;

const HEAD_WORDS = 4;

/** The words of an entry. LATER and EARLIER link it to its neighbours in the queue. */
export const LATER = 0;
export const EARLIER = 1;
/** The queue that contains the entry. Negative once it has left that queue. */
export const QUEUE = 2;
/** The waiter that the entry belongs to. */
export const WAITER = 3;
/** The request, and later the result: up to two slots. */
export const VALUE = 4;
export const SECOND_VALUE: number = VALUE + SLOT_WORDS;

const ENTRY_WORDS: number = SECOND_VALUE + SLOT_WORDS;

export const ARMED = 0;
const CANCELLED = -1;
/** The state of a waiter that serves as the notice of a death; see death.ts. */
const NOTICE = -2;

/** The outcome of an operation on an object that the death of a thread has broken. */
export const DIED: number = -(2 ** 30);

// The state of a committed waiter consists of the number of the committing thread and the offset of the
// entry.
const OFFSET_BITS = 15;
const OFFSETS: number = (1 << OFFSET_BITS) - 1;
const COMMITTERS: number = (1 << (31 - OFFSET_BITS)) - 1;

/** The maximum number of entries of a waiter. */
export const MAX_ENTRIES: number = Math.floor((OFFSETS - HEAD_WORDS) / ENTRY_WORDS);

/** Returns the size in words of a waiter. With one entry it fills a cache line. */
export function waiterWords(entries: number): number {
  return HEAD_WORDS + entries * ENTRY_WORDS;
}

/** Returns the address of an entry. */
export function entryOf(waiter: WaiterAddress, index = 0): EntryAddress {
  return waiter + HEAD_WORDS + index * ENTRY_WORDS;
}

/** Prepares a waiter to join queues. */
export function arm(
  words: Int32Array,
  waiter: WaiterAddress,
  thread: number,
  entries: number,
): void {
  words[waiter + NEXT] = entries;
  Atomics.store(words, waiter + STATE, ARMED);
  words[waiter + THREAD] = thread; // last, or it would look parked with the outcome of its previous wait
}

/** Returns the record of the thread that a waiter or a notice is for. */
export function threadOf(words: Int32Array, waiter: WaiterAddress): number {
  return Math.abs(words[waiter + THREAD] as number);
}

/** Notes that the waiter's thread has it back, and is responsible for its values again. */
export function unpark(words: Int32Array, waiter: WaiterAddress): void {
  words[waiter + THREAD] = -threadOf(words, waiter);
}

/** Reports whether a waiter was armed, and its thread has neither cancelled it nor got it back. */
export function isParked(words: Int32Array, waiter: WaiterAddress): boolean {
  return (
    (words[waiter + THREAD] as number) > 0 && Atomics.load(words, waiter + STATE) !== CANCELLED
  );
}

/**
 * Returns the address of the lock that protects `queue`. It is the first word of the shared object that
 * contains the queue. A shared object begins two words after the start of its block (handles.ts) and has its
 * queues in that first cache line.
 */
export function lockOf(queue: QueueAddress): number {
  return (queue & ~15) + 2;
}

/** Ends the wait of a waiter in favour of `entry`. Returns false if it has ended already. */
export function commit(words: Int32Array, entry: EntryAddress): boolean {
  const waiter = words[entry + WAITER] as number;
  // The committing thread holds the lock, so the lock word contains its number.
  const lockWord = Atomics.load(words, lockOf(words[entry + QUEUE] as number)); // atomic: waiters set bit 0
  const committer = (lockWord >> 1) & COMMITTERS;
  const state = (committer << OFFSET_BITS) | (entry - waiter);
  return Atomics.compareExchange(words, waiter + STATE, ARMED, state) === ARMED;
}

/**
 * Ends the wait without committing an entry. Returns false if it has ended already. For the waiter's own
 * thread.
 */
export function cancel(words: Int32Array, waiter: WaiterAddress): boolean {
  return Atomics.compareExchange(words, waiter + STATE, ARMED, CANCELLED) === ARMED;
}

/** Returns the index of the committed entry, or -1. For the waiter's own thread, after the wait has ended. */
export function winnerOf(words: Int32Array, waiter: WaiterAddress): number {
  const state = Atomics.load(words, waiter + STATE);
  return state > ARMED ? ((state & OFFSETS) - HEAD_WORDS) / ENTRY_WORDS : -1;
}

/** Returns the number of the thread that has committed a waiter in state `state`, or 0. */
export function committerOf(state: number): number {
  return state > ARMED ? state >> OFFSET_BITS : 0;
}

/** Returns the queue in which the committed entry of `waiter`, in state `state`, waited. */
export function queueOfWinner(
  words: Int32Array,
  waiter: WaiterAddress,
  state: number,
): QueueAddress {
  return Math.abs(words[waiter + (state & OFFSETS) + QUEUE] as number);
}

/** Marks a waiter that has not waited, so that none of its entries counts as committed. */
export function markUnused(words: Int32Array, waiter: WaiterAddress): void {
  Atomics.store(words, waiter + STATE, CANCELLED);
}

/** In a notice, in place of the number of a dead thread: asks for a garbage collection. */
export const COLLECT = -1;

/** Turns a waiter into a notice of the death of `dead` for the thread whose record is at `thread`. */
export function makeNotice(
  words: Int32Array,
  waiter: WaiterAddress,
  thread: number,
  dead: number,
): void {
  words[waiter + THREAD] = thread;
  words[waiter + OUTCOME] = dead;
  Atomics.store(words, waiter + STATE, NOTICE);
}

/**
 * The algorithm of shared reader/writer locks: Go's sync.RWMutex, as steps of a shared monitor.
 *
 * Invariants, as in Go's contract:
 * - A waiting writer blocks new readers, so readers cannot starve writers.
 * - A writer that unlocks admits all waiting readers before the next writer, so writers cannot starve
 *   readers.
 * - Readers wait only while a writer holds the lock or waits. Writers wait only while a writer or a reader
 *   holds it.
 * - READERS is the sum of the holders' amounts. The requester in a reader's request is the address of its holder;
 *   in a writer's, the number of its thread.
 * - The death of a writer poisons it (poison.ts), for readers too. A reader that dies has changed nothing.
 */

import type { EntryAddress, HolderAddress, MonitorAddress } from "../memory/addresses.ts";
import { firstOf, QUEUE_WORDS } from "../waiting/wait-queue.ts";
import { giveBack, hold, holderOf, takeAll } from "./holders.ts";
import { DONE, requesterOf, wake } from "./monitor.ts";
import { dequeueAdmitted, IS_POISONED, isRefused, LOCK_WORDS, POISONED } from "./poison.ts";

/** The number of the thread that has locked it for writing, or 0. */
export const WRITER: number = LOCK_WORDS;
/** The number of readers that hold the lock. */
export const READERS: number = WRITER + 1;
export const HOLDERS: number = READERS + 1;
export const WAITING_WRITERS: number = HOLDERS + 1;
export const WAITING_READERS: number = WAITING_WRITERS + QUEUE_WORDS;

export const RW_MUTEX_WORDS: number = WAITING_READERS + QUEUE_WORDS;

/** The outcome of an unlock without the corresponding lock. */
const NOT_LOCKED = -1;

export function lockForWriting(words: Int32Array, rw: MonitorAddress, entry: EntryAddress): number {
  if (words[rw + WRITER] !== 0 || words[rw + READERS] !== 0) return rw + WAITING_WRITERS;
  if (isRefused(words, rw, entry)) return POISONED;
  words[rw + WRITER] = requesterOf(words, entry);
  return DONE;
}

/** Unlocks after writing. Waiting readers go on or, if there are none, the next writer. */
export function unlockWriter(words: Int32Array, rw: MonitorAddress): number {
  if (words[rw + WRITER] === 0) return NOT_LOCKED;
  endWriting(words, rw);
  return DONE;
}

export function lockForReading(words: Int32Array, rw: MonitorAddress, entry: EntryAddress): number {
  if (holdsBackReaders(words, rw)) return rw + WAITING_READERS;
  if (isRefused(words, rw, entry)) return POISONED;
  admit(words, rw, requesterOf(words, entry));
  return DONE;
}

/** Undoes one lock for reading. The last reader hands the lock to the writer that has waited longest. */
export function unlockReader(words: Int32Array, rw: MonitorAddress, entry: EntryAddress): number {
  const readers = words[rw + READERS] as number;
  if (readers === 0) return NOT_LOCKED;
  words[rw + READERS] = readers - 1;
  giveBack(words, rw + HOLDERS, requesterOf(words, entry), 1);
  if (readers === 1) admitWriter(words, rw);
  return DONE;
}

/** After a writer was cancelled: admits the readers that waited only for it. */
export function writerWithdrawn(words: Int32Array, rw: MonitorAddress): number {
  if (!holdsBackReaders(words, rw)) admitReaders(words, rw);
  return DONE;
}

/** Releases all locks of the thread `dead`, which has died and is in no queue any more. */
export function recoverRWMutex(words: Int32Array, rw: MonitorAddress, dead: number): void {
  const holder = holderOf(words, rw + HOLDERS, dead);
  if (holder !== 0) {
    words[rw + READERS] = (words[rw + READERS] as number) - takeAll(words, holder);
  }
  if (words[rw + WRITER] === dead) {
    endWriting(words, rw);
  } else if (words[rw + WRITER] === 0 && words[rw + READERS] === 0) {
    admitWriter(words, rw);
  }
  writerWithdrawn(words, rw);
}

function holdsBackReaders(words: Int32Array, rw: MonitorAddress): boolean {
  return words[rw + WRITER] !== 0 || firstOf(words, rw + WAITING_WRITERS) !== 0;
}

function endWriting(words: Int32Array, rw: MonitorAddress): void {
  words[rw + WRITER] = 0;
  admitReaders(words, rw);
  if (words[rw + READERS] === 0) admitWriter(words, rw);
}

function admit(words: Int32Array, rw: MonitorAddress, holder: HolderAddress): void {
  words[rw + READERS] = (words[rw + READERS] as number) + 1;
  hold(words, holder, 1);
}

function admitReaders(words: Int32Array, rw: MonitorAddress): void {
  for (;;) {
    const entry = dequeueAdmitted(words, rw, rw + WAITING_READERS);
    if (entry === 0) return;
    admit(words, rw, requesterOf(words, entry));
    wake(words, rw, entry, DONE);
  }
}

function admitWriter(words: Int32Array, rw: MonitorAddress): void {
  const next = dequeueAdmitted(words, rw, rw + WAITING_WRITERS);
  // Readers may have waited only for writers that the poison has refused.
  if (next === 0 && words[rw + IS_POISONED] === 1) admitReaders(words, rw);
  if (next === 0) return;
  words[rw + WRITER] = requesterOf(words, next);
  wake(words, rw, next, DONE);
}

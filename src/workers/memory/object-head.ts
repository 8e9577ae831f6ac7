/**
 * The head of a shared object, by which any thread can identify it, and the lists of the objects that each
 * thread has handles of. The head is the two words before the object's address.
 */

import type { RecordAddress } from "./addresses.ts";
import { HANDLES } from "./thread-records.ts";

export const KIND = {
  channel: 1,
  mutex: 2,
  rwMutex: 3,
  waitGroup: 4,
  once: 5,
  cond: 6,
  semaphore: 7,
  int32: 8,
  int64: 9,
  context: 10,
  lock: 11,
  condition: 12,
  event: 13,
  barrier: 14,
  queue: 15,
  countingSemaphore: 17,
  boundedSemaphore: 18,
  rLock: 19,
} as const;

export type Kind = (typeof KIND)[keyof typeof KIND];

export const HEAD_WORDS = 2;
/** The reference count, relative to the address of the object. Atomic. */
export const REFERENCES_WORD: number = -2;
export const KIND_WORD: number = -1;

/**
 * A thread's list of handles is a chain of parts of this size. The first word of a part is the address of the next
 * part. Each other word is the address of an object, or 0. The address is negative if the thread only keeps the object
 * because it holds it locked; see wire/handles.ts.
 */
export const HANDLES_PART_WORDS = 64;

/** A shared object that a thread has a handle of. */
export interface HandledObject {
  readonly address: number;
  readonly kind: number;
}

/**
 * Returns the objects that a thread has handles of. `record` is the address of its record. The thread should
 * not change its handles meanwhile.
 */
export function handledObjects(words: Int32Array, record: RecordAddress): HandledObject[] {
  const addresses = new Set<number>();
  for (let part = words[record + HANDLES] as number; part !== 0; part = words[part] as number) {
    for (let place = part + 1; place < part + HANDLES_PART_WORDS; place++)
      if (words[place] !== 0) addresses.add(Math.abs(words[place] as number));
  }
  return [...addresses].map((address) => ({ address, kind: words[address + KIND_WORD] as number }));
}

/**
 * Returns the object that `address` is, or is a *part* of. A part has no references of its own. In
 * place of its kind, it has the negative distance to its whole.
 */
export function wholeOf(words: Int32Array, address: number): number {
  return address + Math.min(words[address + KIND_WORD] as number, 0);
}

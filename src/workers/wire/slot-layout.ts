/**
 * Slots. Channels and queues need elements of a fixed size, whatever value is sent. So every value crosses in a
 * *slot* of four words, which holds either the value itself or the address of a block with its bytes.
 *
 * The first word is the type, which only the wire folder understands; other code just copies slots. A slot is given
 * as an array and the index of its first word, since it may be in shared memory or in an array of one thread.
 *
 * Invariant: after copying a slot out of shared memory, a thread owns the memory that the slot refers to.
 */

export const SLOT_WORDS = 4;

/** Returns a slot outside shared memory. */
export function newSlot(): Int32Array {
  return new Int32Array(SLOT_WORDS);
}

/** Copies a slot to another place, in the same or another array. */
export function copySlot(from: Int32Array, at: number, to: Int32Array, into: number): void {
  to[into] = from[at] as number;
  to[into + 1] = from[at + 1] as number;
  to[into + 2] = from[at + 2] as number;
  to[into + 3] = from[at + 3] as number;
}

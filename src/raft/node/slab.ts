/**
 * Memory that many copies of commands share. V8 gives every array of more than 64 bytes a block outside its heap, which
 * is slow to allocate and to free. A view of a larger buffer, the slab, costs far less.
 *
 * Invariants:
 * - Bytes that are in use are never overwritten. The collector frees a slab once no view refers to it.
 * - Copies follow each other without gaps, and a new slab is started only when at most an eighth of the current one is
 *   free.
 */

/** V8 keeps an array up to this size in its own heap, which is cheaper than a view. */
const MAX_ON_HEAP_BYTES = 64;
const SLAB_BYTES = 16 << 10;
const MAX_PACKED_BYTES = SLAB_BYTES / 8;

/** Reports whether a command is of a size that gains from a slab. */
export function fitsSlab({ length }: Uint8Array): boolean {
  return length > MAX_ON_HEAP_BYTES && length <= MAX_PACKED_BYTES;
}

export class Slabs {
  #slab: ArrayBuffer | null = null;
  #used = 0;

  /** Returns a copy of a command that `fitsSlab`. */
  copy(command: Uint8Array): Uint8Array {
    const { length } = command;
    if (this.#slab === null || this.#used + length > SLAB_BYTES) {
      this.#slab = new ArrayBuffer(SLAB_BYTES);
      this.#used = 0;
    }
    const copy = new Uint8Array(this.#slab, this.#used, length);
    copy.set(command);
    this.#used += length;
    return copy;
  }

  /** Takes back the latest copy, which nobody may use any more. */
  takeBack(latest: Uint8Array): void {
    this.#used -= latest.length;
  }
}

/**
 * A slot for a string alone, as the argument or the result of a job often is. It skips the packer,
 * whose warm-up a short program would feel. After the type come the address of a block, its number
 * of bytes, and the number of bytes in a character.
 */

import type { SharedHeap } from "../memory/heap.ts";
import { stringOf, writeString } from "../platform/bytes.ts";
import { blockWords } from "./block-layout.ts";
import { BEYOND_LATIN1 } from "./writer.ts";

const encodingOf = (width: number | undefined) => (width === 1 ? "latin1" : "utf16le");

/** Writes `text` to a slot of this `type`. Returns false if shared memory is full. */
export function putText(
  heap: SharedHeap,
  text: string,
  slots: Int32Array,
  at: number,
  type: number,
): boolean {
  const width = BEYOND_LATIN1.test(text) ? 2 : 1;
  const block = heap.tryAllocate(blockWords(text.length * width));
  if (block === 0) return false;
  writeString(text, heap.bytes, block * 4, encodingOf(width));
  slots[at] = type;
  slots[at + 1] = block;
  slots[at + 2] = text.length * width;
  slots[at + 3] = width;
  return true;
}

/** Returns the text of a slot, and frees its block. */
export function takeText(heap: SharedHeap, slots: Int32Array, at: number): string {
  const [block, length] = [slots[at + 1] as number, slots[at + 2] as number];
  const text = stringOf(heap.bytes, block * 4, block * 4 + length, encodingOf(slots[at + 3]));
  heap.free(block, blockWords(length));
  return text;
}

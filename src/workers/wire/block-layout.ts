/** The layout and the size of the blocks that hold packed values (slots.ts). */

import type { BlockAddress } from "../memory/addresses.ts";
import type { Attachments } from "./attachments.ts";

// The layout of a block with attachments: the number of shared objects; the sender and the number of the
// transfer, which is 0 if there is none; then the addresses of the objects. The slot also holds the number of
// the transfer, because its sender needs it when the block may already belong to the receiver.
export const OBJECTS = 0;
export const FROM = 1;
export const TRANSFER = 2;
export const ADDRESSES = 3;

/** Returns the addresses of the shared objects in a block with attachments. */
export function addressesIn(words: Int32Array, block: BlockAddress): number[] {
  const addresses: number[] = [];
  for (let index = 0; index < (words[block + OBJECTS] as number); index++)
    addresses.push(words[block + ADDRESSES + index] as number);
  return addresses;
}

export function blockWords(bytes: number): number {
  return (bytes + 3) >> 2;
}

/**
 * The size of the addresses in a block, rounded so that the packed bytes after them begin at a multiple of 8
 * bytes.
 */
export function wordsOfAddresses(count: number): number {
  return count | 1;
}

/** The size in words of the block for `length` packed bytes and their attachments. */
export function wordsFor(length: number, attachments: Attachments): number {
  if (attachments.isEmpty) return blockWords(length);
  return ADDRESSES + wordsOfAddresses(attachments.addresses.length) + blockWords(length);
}

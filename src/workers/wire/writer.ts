/**
 * Writes packed values: tags, numbers, strings and byte arrays. The format is described in tags.ts.
 *
 * Invariants:
 * - The buffer grows as needed and is reused for the next value.
 * - Long byte arrays are not copied to the buffer: `copyTo` copies them directly from their source.
 * - Byte arrays from ALIGNED bytes on begin at a multiple of 8 bytes. V8 copies shared memory by words only
 *   if both ends are aligned, and otherwise by single bytes, which takes longer than hashing them.
 */

import { writeString } from "../platform/bytes.ts";
import * as tags from "./tags.ts";

// A local constant for speed; see "Hot paths" in docs/how-it-works.md.
const TAG = tags.TAG;

/** The length up to which checking characters one by one is faster. */
const SHORT = 16;
const BEYOND_LATIN1 = /[\u0100-\uffff]/;

/** The minimum length of byte arrays that are aligned, and of those that are not copied to the buffer. */
export const ALIGNED = 32;
const LONG = 1024;
/** The length up to which a loop copies faster than `set`. */
const LOOPED = 256;

/** Two views of the same memory. */
export interface Memory {
  readonly words: Int32Array;
  readonly bytes: Uint8Array;
}

export class Writer {
  #buffer: Uint8Array = new Uint8Array(LOOPED);
  #words: Int32Array = new Int32Array(this.#buffer.buffer);
  #view: DataView = new DataView(this.#buffer.buffer);
  // The number of bytes in the buffer.
  #length = 0;
  /** Long byte arrays, with their positions in the buffer. */
  #long: { readonly at: number; readonly bytes: Uint8Array }[] = [];
  #longLength = 0;

  /** The number of bytes written, including long byte arrays. */
  get size(): number {
    return this.#length + this.#longLength;
  }

  /** Discards what was written. */
  clear(): void {
    this.#length = 0;
    this.#longLength = 0;
    if (this.#long.length > 0) this.#long = [];
  }

  /** Copies what was written to shared memory, from the word `at`. The rest of the last word is overwritten too. */
  copyToBlock({ words, bytes }: Memory, at: number): void {
    const length = this.size;
    const from = this.#words;
    if (length > LOOPED) this.copyTo(bytes, at * 4);
    else for (let i = 0; i << 2 < length; i++) words[at + i] = from[i] as number;
  }

  /** Copies what was written to `target`, from `to`. */
  copyTo(target: Uint8Array, to: number): void {
    let copied = 0;
    let into = to;
    for (const { at, bytes } of this.#long) {
      copy(this.#buffer, copied, at, target, into);
      target.set(bytes, into + at - copied);
      into += at - copied + bytes.length;
      copied = at;
    }
    copy(this.#buffer, copied, this.#length, target, into);
  }

  /** Writes a scalar. Returns false if `value` is an object or cannot be written. */
  protected scalar(value: unknown): boolean {
    if (typeof value === "number") this.number(value);
    else if (typeof value === "string") this.string(value);
    else if (typeof value === "boolean") this.byte(value ? TAG.true : TAG.false);
    else if (value === undefined) this.byte(TAG.undefined);
    else if (value === null) this.byte(TAG.null);
    else if (typeof value === "bigint") this.#bigint(value);
    else return false;
    return true;
  }

  protected number(value: number): void {
    if ((value | 0) === value && !Object.is(value, -0)) {
      this.tagged(TAG.integer, ((value << 1) ^ (value >> 31)) >>> 0);
      return;
    }
    this.byte(TAG.double);
    this.#room(8);
    this.#view.setFloat64(this.#length, value);
    this.#length += 8;
  }

  #bigint(value: bigint): void {
    this.#text(
      value < 0n ? TAG.negativeBigint : TAG.bigint,
      (value < 0n ? -value : value).toString(16),
    );
  }

  protected string(value: string): void {
    const start = this.#length;
    if (this.#text(TAG.latin1, value) === true) return;
    this.#length = start;
    this.#utf16(value);
  }

  #utf16(value: string): void {
    const { length } = value;
    this.tagged(TAG.utf16, length);
    this.#room(length * 2);
    for (let i = 0; i < length; i++) {
      this.#view.setUint16(this.#length + i * 2, value.charCodeAt(i));
    }
    this.#length += length * 2;
  }

  // Writes one byte per character. Returns false if a character does not fit.
  #text(tag: number, value: string): boolean {
    const { length } = value;
    this.#room(length + 6);
    const bytes = this.#buffer;
    bytes[this.#length] = tag;
    const at = putVarint(length, bytes, this.#length + 1);
    if (length > SHORT) {
      if (BEYOND_LATIN1.test(value)) return false;
      writeString(value, bytes, at);
      this.#length = at + length;
      return true;
    }
    for (let i = 0; i < length; i++) {
      const code = value.charCodeAt(i);
      if (code > 255) return false;
      bytes[at + i] = code;
    }
    this.#length = at + length;
    return true;
  }

  /** Writes the length of a byte array, then the bytes. */
  protected raw(value: Uint8Array): void {
    this.varint(value.length);
    if (value.length >= ALIGNED) {
      this.#room(8);
      while ((this.size & 7) !== 0) this.#buffer[this.#length++] = 0;
    }
    if (value.length >= LONG) {
      this.#long.push({ at: this.#length, bytes: value });
      this.#longLength += value.length;
      return;
    }
    this.#room(value.length);
    this.#buffer.set(value, this.#length);
    this.#length += value.length;
  }

  protected byte(value: number): void {
    this.#room(1);
    this.#buffer[this.#length++] = value;
  }

  /** Writes an integer from 0 to 2 ** 32 - 1. */
  protected varint(value: number): void {
    this.#room(5);
    this.#length = putVarint(value, this.#buffer, this.#length);
  }

  /** Like `byte(tag)` and `varint(value)`. */
  protected tagged(tag: number, value: number): void {
    this.#room(6);
    this.#buffer[this.#length] = tag;
    this.#length = putVarint(value, this.#buffer, this.#length + 1);
  }

  #room(more: number): void {
    if (this.#length + more > this.#buffer.length) this.#grow(this.#length + more);
  }

  #grow(needed: number): void {
    const longer = new Uint8Array(Math.max(needed, this.#buffer.length * 2));
    longer.set(this.#buffer.subarray(0, this.#length));
    this.#buffer = longer;
    this.#words = new Int32Array(longer.buffer, 0, LOOPED / 4);
    this.#view = new DataView(longer.buffer);
  }
}

/** Returns the position after the integer. */
function putVarint(value: number, bytes: Uint8Array, from: number): number {
  let at = from;
  let rest = value;
  for (; rest > 127; rest >>>= 7) bytes[at++] = (rest & 127) | 128;
  bytes[at] = rest;
  return at + 1;
}

function copy(from: Uint8Array, begin: number, end: number, to: Uint8Array, into: number): void {
  if (end - begin > 64) to.set(from.subarray(begin, end), into);
  else for (let at = begin; at < end; at++) to[into + at - begin] = from[at] as number;
}

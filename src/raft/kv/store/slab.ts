/**
 * A buffer of packed entries. As objects, each entry would take several hundred bytes of the JavaScript heap.
 *
 *   record    version f64 | value length u32 | key length u16 | bytes per code unit u8 | key | value
 *
 * A key is stored as its UTF-16 code units, in one byte each if all fit. So it can be compared with a string, in the
 * order of strings, without being decoded. The format never leaves memory.
 *
 * Invariant: records are only appended and never change, so a map and its captures can share a slab.
 */

import type { KvEntry } from "./commands.ts";

const valueLengthAt = 8;
const keyLengthAt = 12;
const unitBytesAt = 14;
const headBytes = 15;

const unitBytesOf = (key: string): number => (/[\u0100-\uffff]/.test(key) ? 2 : 1);

/** Returns the size of an entry's record. */
export function packedBytes({ key, value }: KvEntry): number {
  return headBytes + key.length * unitBytesOf(key) + value.length;
}

export class Slab {
  readonly #bytes: Uint8Array;
  readonly #view: DataView;
  #used = 0;

  constructor(capacity: number) {
    this.#bytes = new Uint8Array(capacity);
    this.#view = new DataView(this.#bytes.buffer);
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  get room(): number {
    return this.#bytes.length - this.#used;
  }

  /** Appends an entry, which must fit, and returns the offset of its record. */
  append({ key, value, version }: KvEntry): number {
    const offset = this.#used;
    const unitBytes = unitBytesOf(key);
    this.#view.setFloat64(offset, version);
    this.#view.setUint32(offset + valueLengthAt, value.length);
    this.#view.setUint16(offset + keyLengthAt, key.length);
    this.#bytes[offset + unitBytesAt] = unitBytes;
    let at = offset + headBytes;
    for (let unit = 0; unit < key.length; unit++, at += unitBytes)
      if (unitBytes === 1) this.#bytes[at] = key.charCodeAt(unit);
      else this.#view.setUint16(at, key.charCodeAt(unit));
    this.#bytes.set(value, at);
    this.#used = at + value.length;
    return offset;
  }

  /** Appends records of another slab, and returns their offsets here. Adjacent ones are copied together. */
  appendFrom(other: Slab, offsets: readonly number[]): number[] {
    let runBytes = 0;
    return offsets.map((offset, at) => {
      const size = other.sizeAt(offset);
      const end = offset + size;
      this.#used += size;
      runBytes += size;
      if (offsets[at + 1] !== end) {
        this.#bytes.set(other.#bytes.subarray(end - runBytes, end), this.#used - runBytes);
        runBytes = 0;
      }
      return this.#used - size;
    });
  }

  sizeAt(offset: number): number {
    return this.#valueStart(offset) - offset + this.#view.getUint32(offset + valueLengthAt);
  }

  /** Returns a number below, at or above 0 if the record's key is before, equal to or after `key`. */
  compare(offset: number, key: string): number {
    const length = this.#keyLength(offset);
    const shared = Math.min(length, key.length);
    const bytes = this.#bytes;
    const start = offset + headBytes;
    const isNarrow = bytes[offset + unitBytesAt] === 1;
    for (let unit = 0; unit < shared; unit++) {
      const own = isNarrow ? (bytes[start + unit] as number) : this.#unit(offset, unit);
      const difference = own - key.charCodeAt(unit);
      if (difference !== 0) return difference;
    }
    return length - key.length;
  }

  keyAt(offset: number): string {
    const length = this.#keyLength(offset);
    const units: number[] = [];
    while (units.length < length) units.push(this.#unit(offset, units.length));
    return String.fromCharCode(...units);
  }

  /** Returns the entry of a record. Its value is a view of the slab. */
  entryAt(offset: number, key: string = this.keyAt(offset)): KvEntry {
    const value = this.#bytes.subarray(this.#valueStart(offset), offset + this.sizeAt(offset));
    return { key, value, version: this.#view.getFloat64(offset) };
  }

  #keyLength(offset: number): number {
    return this.#view.getUint16(offset + keyLengthAt);
  }

  #unit(offset: number, unit: number): number {
    return this.#bytes[offset + unitBytesAt] === 1
      ? (this.#bytes[offset + headBytes + unit] as number)
      : this.#view.getUint16(offset + headBytes + 2 * unit);
  }

  #valueStart(offset: number): number {
    return offset + headBytes + this.#keyLength(offset) * this.#view.getUint8(offset + unitBytesAt);
  }
}

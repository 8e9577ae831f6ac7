/**
 * A sorted map for the entries of a store. Millions of entries would fill the JavaScript heap as objects, and copying
 * them all for a snapshot would stall the node.
 *
 * So the keys are divided into ranges, and each range is packed into a slab: a byte buffer outside the heap. Large
 * values stay in arrays of their own, since a slab is copied whenever it grows or splits.
 *
 * A capture is a frozen view of the map for a snapshot. It copies no entries, but shares the ranges copy-on-write: the
 * first write to a range after a capture clones its list of offsets, and the capture keeps the old list.
 *
 * Invariants:
 * - Range n has the keys from `#starts[n]` up to, but not including, `#starts[n + 1]`. `#starts[0]` is "".
 * - A map modifies only the ranges that it has made since its last capture. It clones others first.
 * - A slab is at most twice as large as the current records of its range, plus `2 * MIN_ROOM`. The last one that `load`
 *   has begun may be larger.
 * - Small values are copied in, and large ones are kept. Values never change, and must not be modified.
 */

import type { KvEntry } from "./commands.ts";

interface Range {
  /** The generation of the map that made it. */
  readonly generation: object;
  readonly slab: Slab;
  /** The offsets of the current records, in key order. The slab also has replaced and deleted ones. */
  readonly offsets: number[];
  /** The large values, at the positions of their offsets; null if the range has none. Their records have no value. */
  large: (Uint8Array | null)[] | null;
  /** The size of the current records. */
  bytes: number;
}

/** The version and the size of a value that was replaced or removed. */
export interface Former {
  readonly version: number;
  readonly valueBytes: number;
}

/** The size of the largest value that is packed into a slab. A larger one costs about 200 bytes of the heap. */
export const MAX_PACKED_BYTES = 512;
const noValue = new Uint8Array(0);
/** The size above which a range is split, unless it has only one entry. */
const MAX_RANGE_BYTES = 32 << 10;
/** The length above which a range with large values is split, since an insertion moves all references after it. */
const MAX_LARGE_LENGTH = 128;
/** The room that a new slab has for further records: a quarter of its content (of a full range at most), plus this. */
const MIN_ROOM = 256;

let pool = new ArrayBuffer(0);
let pooledBytes = 0;

/** Copies a value for the map and the history. Small ones share a buffer, which costs far less than one each. */
export function keptCopy(value: Uint8Array): Uint8Array {
  if (value.length > MAX_PACKED_BYTES) return new Uint8Array(value);
  if (pooledBytes + value.length > pool.byteLength)
    [pool, pooledBytes] = [new ArrayBuffer(16 << 10), 0];
  const copy = new Uint8Array(pool, pooledBytes, value.length);
  copy.set(value);
  pooledBytes += value.length;
  return copy;
}

export class OrderedMap {
  /** Replaced at each capture. Ranges of another generation are shared, and must not be modified. */
  #generation: object = {};
  readonly #starts: string[] = [""];
  readonly #ranges: Range[] = [this.#packed(new Slab(0), [], null)];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The size of all slabs, in bytes. */
  get capacity(): number {
    return this.#ranges.reduce((sum, { slab }) => sum + slab.capacity, 0);
  }

  get(key: string): KvEntry | undefined {
    const range = this.#ranges[this.#rangeOf(key)] as Range;
    const at = search(range, key);
    return at < 0 ? undefined : entryAt(range, at, key);
  }

  /** Returns what it has replaced. */
  set(entry: KvEntry): Former | undefined {
    const number = this.#rangeOf(entry.key);
    let range = this.#own(number);
    const record = recordOf(entry);
    const bytes = packedBytes(record);
    if (range.slab.room < bytes) {
      range = this.#packed(range.slab, range.offsets, range.large, bytes);
      this.#ranges[number] = range;
    }
    const at = search(range, entry.key);
    const former = at < 0 ? undefined : formerAt(range, at);
    if (at < 0) {
      range.offsets.splice(~at, 0, 0);
      range.large?.splice(~at, 0, null);
      this.#size++;
    } else range.bytes -= range.slab.sizeAt(range.offsets[at] as number);
    put(range, at < 0 ? ~at : at, entry, record);
    this.#resize(number);
    return former;
  }

  /** Like `set`, and faster if entries come in key order: it fills one slab after another. */
  load(entry: KvEntry): void {
    let range = this.#own(this.#ranges.length - 1);
    const last = range.offsets.at(-1);
    if (last === undefined || range.slab.compare(last, entry.key) >= 0) {
      this.set(entry);
      return;
    }
    const record = recordOf(entry);
    const bytes = packedBytes(record);
    if (range.slab.room < bytes) {
      const slab = new Slab(Math.max(bytes, MAX_RANGE_BYTES / 2));
      range = { generation: this.#generation, slab, offsets: [], large: null, bytes: 0 };
      this.#ranges.push(range);
      this.#starts.push(entry.key);
    }
    put(range, range.offsets.length, entry, record);
    this.#size++;
    if (isTooLong(range)) this.#resize(this.#ranges.length - 1);
  }

  /** Returns what it has removed. */
  delete(key: string): Former | undefined {
    const number = this.#rangeOf(key);
    const at = search(this.#ranges[number] as Range, key);
    if (at < 0) return undefined;
    const range = this.#own(number);
    const former = formerAt(range, at);
    range.bytes -= range.slab.sizeAt(range.offsets[at] as number);
    range.offsets.splice(at, 1);
    range.large?.splice(at, 1);
    this.#size--;
    this.#resize(number);
    return former;
  }

  /** Yields the entries in key order, starting at `key`. The map must not change meanwhile. */
  *from(key: string): Generator<KvEntry, void, void> {
    for (let number = this.#rangeOf(key); number < this.#ranges.length; number++) {
      const range = this.#ranges[number] as Range;
      const found = search(range, key);
      for (let at = found < 0 ? ~found : found; at < range.offsets.length; at++)
        yield entryAt(range, at);
    }
  }

  /** Returns the entries of this moment in key order. Each range can be collected as soon as it has been read. */
  capture(): Iterable<KvEntry> {
    this.#generation = {};
    return consume(this.#ranges.toReversed());
  }

  /** Removes a range that is empty, splits one that is too large, and shrinks a slab that is half unused. */
  #resize(number: number): void {
    const range = this.#ranges[number] as Range;
    const { slab, offsets, large, bytes } = range;
    if (offsets.length === 0 && this.#ranges.length > 1) {
      this.#ranges.splice(number, 1);
      this.#starts.splice(number, 1);
      this.#starts[0] = "";
    } else if ((bytes > MAX_RANGE_BYTES && offsets.length > 1) || isTooLong(range)) {
      const middle = offsets.length >>> 1;
      const half = (from: number, to?: number) =>
        this.#packed(slab, offsets.slice(from, to), large?.slice(from, to) ?? null);
      this.#ranges.splice(number, 1, half(0, middle), half(middle));
      this.#starts.splice(number + 1, 0, slab.keyAt(offsets[middle] as number));
    } else if (slab.capacity > 2 * (bytes + MIN_ROOM))
      this.#ranges[number] = this.#packed(slab, offsets, large);
  }

  /** Returns a range of these records in a new slab, with room for `moreBytes`. */
  #packed(former: Slab, offsets: readonly number[], large: Range["large"], moreBytes = 0): Range {
    const bytes = offsets.reduce((sum, offset) => sum + former.sizeAt(offset), 0);
    const slab = new Slab(bytes + moreBytes + (Math.min(bytes, MAX_RANGE_BYTES) >>> 2) + MIN_ROOM);
    return {
      generation: this.#generation,
      slab,
      offsets: slab.appendFrom(former, offsets),
      large,
      bytes,
    };
  }

  /** Returns the number of the range that the key belongs to. */
  #rangeOf(key: string): number {
    let low = 0;
    let high = this.#starts.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if ((this.#starts[middle] as string) <= key) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Returns a range that may be modified. Clones it if a capture shares it. */
  #own(number: number): Range {
    const range = this.#ranges[number] as Range;
    if (range.generation === this.#generation) return range;
    const own = {
      ...range,
      generation: this.#generation,
      offsets: range.offsets.slice(),
      large: range.large?.slice() ?? null,
    };
    this.#ranges[number] = own;
    return own;
  }
}

const isTooLong = ({ large }: Range): boolean => large !== null && large.length >= MAX_LARGE_LENGTH;

function* consume(ranges: Range[]): Generator<KvEntry, void, void> {
  for (let range = ranges.pop(); range !== undefined; range = ranges.pop())
    for (let at = 0; at < range.offsets.length; at++) yield entryAt(range, at);
}

/** Returns the part of an entry that is packed. */
function recordOf(entry: KvEntry): KvEntry {
  const { key, value, version } = entry;
  return value.length > MAX_PACKED_BYTES ? { key, value: noValue, version } : entry;
}

/** Appends a record to the slab, which must have room, and lets position `at` refer to it. */
function put(range: Range, at: number, entry: KvEntry, record: KvEntry): void {
  if (record !== entry) range.large ??= range.offsets.map(() => null);
  if (range.large !== null) range.large[at] = record === entry ? null : entry.value;
  const offset = range.slab.append(record);
  range.offsets[at] = offset;
  range.bytes += range.slab.sizeAt(offset);
}

function formerAt({ slab, offsets, large }: Range, at: number): Former {
  const offset = offsets[at] as number;
  return {
    version: slab.versionAt(offset),
    valueBytes: large?.[at]?.length ?? slab.valueBytesAt(offset),
  };
}

function entryAt({ slab, offsets, large }: Range, at: number, key?: string): KvEntry {
  const entry = slab.entryAt(offsets[at] as number, key);
  const value = large?.[at] ?? null;
  return value === null ? entry : { key: entry.key, value, version: entry.version };
}

/** Returns the position of a key in `offsets`. If it is absent, the complement (`~`) of where it belongs. */
function search({ slab, offsets }: Range, key: string): number {
  let low = 0;
  let high = offsets.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const order = slab.compare(offsets[middle] as number, key);
    if (order === 0) return middle;
    if (order < 0) low = middle + 1;
    else high = middle;
  }
  return ~low;
}

// --------------------------------------------------------------------------------------------- slabs
//
// A buffer of packed entries. As objects, each entry would take several hundred bytes of the JavaScript heap.
//
//   record    version f64 | value length u32 | key length u16 | bytes per code unit u8 | key | value
//
// A key is stored as its UTF-16 code units, in one byte each if all fit. So it can be compared with a string, in the
// order of strings, without being decoded. The format never leaves memory.
//
// Invariant: records are only appended and never change, so a map and its captures can share a slab.

const VALUE_LENGTH_AT = 8;
const KEY_LENGTH_AT = 12;
const UNIT_BYTES_AT = 14;
const HEAD_BYTES = 15;

const unitBytesOf = (key: string): number => (/[\u0100-\uffff]/.test(key) ? 2 : 1);

/** Returns the size of an entry's record. */
function packedBytes({ key, value }: KvEntry): number {
  return HEAD_BYTES + key.length * unitBytesOf(key) + value.length;
}

class Slab {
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
    this.#view.setUint32(offset + VALUE_LENGTH_AT, value.length);
    this.#view.setUint16(offset + KEY_LENGTH_AT, key.length);
    this.#bytes[offset + UNIT_BYTES_AT] = unitBytes;
    let at = offset + HEAD_BYTES;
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
    return this.#valueStart(offset) - offset + this.valueBytesAt(offset);
  }

  valueBytesAt(offset: number): number {
    return this.#view.getUint32(offset + VALUE_LENGTH_AT);
  }

  versionAt(offset: number): number {
    return this.#view.getFloat64(offset);
  }

  /** Returns a number below, at or above 0 if the record's key is before, equal to or after `key`. */
  compare(offset: number, key: string): number {
    const length = this.#keyLength(offset);
    const shared = Math.min(length, key.length);
    const bytes = this.#bytes;
    const start = offset + HEAD_BYTES;
    const isNarrow = bytes[offset + UNIT_BYTES_AT] === 1;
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
    return { key, value, version: this.versionAt(offset) };
  }

  #keyLength(offset: number): number {
    return this.#view.getUint16(offset + KEY_LENGTH_AT);
  }

  #unit(offset: number, unit: number): number {
    return this.#bytes[offset + UNIT_BYTES_AT] === 1
      ? (this.#bytes[offset + HEAD_BYTES + unit] as number)
      : this.#view.getUint16(offset + HEAD_BYTES + 2 * unit);
  }

  #valueStart(offset: number): number {
    return (
      offset + HEAD_BYTES + this.#keyLength(offset) * this.#view.getUint8(offset + UNIT_BYTES_AT)
    );
  }
}

/**
 * The entries of a store in key order. They are divided into ranges, each packed into a slab outside the JavaScript
 * heap. A capture copies no entries: it shares all ranges that the map does not change afterwards.
 *
 * Invariants:
 * - Range n has the keys from `#starts[n]` up to, but not including, `#starts[n + 1]`. `#starts[0]` is "".
 * - A map modifies only the ranges that it has made since its last capture. It clones others first.
 * - A slab is at most twice as large as the current records of its range, plus `2 * minRoom`.
 * - Values are copied in, and returned as views that never change and must not be modified.
 */

import type { KvEntry } from "./commands.ts";
import { packedBytes, Slab } from "./slab.ts";

interface Range {
  readonly owner: object;
  readonly slab: Slab;
  /** The offsets of the current records, in key order. The slab also has replaced and deleted ones. */
  readonly offsets: number[];
  /** The size of the current records. */
  bytes: number;
}

/** A larger range is split, unless it has only one entry. */
const maxRangeBytes = 32 << 10;
/** The room that a new slab has for further records: a quarter of its content (of a full range at most), plus this. */
const minRoom = 256;

export class OrderedMap {
  #owner: object = {};
  readonly #starts: string[] = [""];
  readonly #ranges: Range[] = [this.#packed(new Slab(0), [])];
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
    return at < 0 ? undefined : range.slab.entryAt(range.offsets[at] as number, key);
  }

  set(entry: KvEntry): void {
    const number = this.#rangeOf(entry.key);
    let range = this.#own(number);
    const found = search(range, entry.key);
    const at = found < 0 ? ~found : found;
    if (found >= 0) this.#remove(range, at);
    const bytes = packedBytes(entry);
    if (range.slab.room < bytes) {
      range = this.#packed(range.slab, range.offsets, bytes);
      this.#ranges[number] = range;
    }
    range.offsets.splice(at, 0, range.slab.append(entry));
    range.bytes += bytes;
    this.#size++;
    this.#resize(number);
  }

  delete(key: string): void {
    const number = this.#rangeOf(key);
    const at = search(this.#ranges[number] as Range, key);
    if (at < 0) return;
    this.#remove(this.#own(number), at);
    this.#resize(number);
  }

  /** Yields the entries in key order, starting at `key`. The map must not change meanwhile. */
  *from(key: string): Generator<KvEntry, void, void> {
    for (let number = this.#rangeOf(key); number < this.#ranges.length; number++) {
      const range = this.#ranges[number] as Range;
      const found = search(range, key);
      for (let at = found < 0 ? ~found : found; at < range.offsets.length; at++)
        yield range.slab.entryAt(range.offsets[at] as number);
    }
  }

  /** Returns the entries of this moment in key order. Each range can be collected as soon as it has been read. */
  capture(): Iterable<KvEntry> {
    this.#owner = {};
    return consume(this.#ranges.toReversed());
  }

  #remove(range: Range, at: number): void {
    range.bytes -= range.slab.sizeAt(range.offsets[at] as number);
    range.offsets.splice(at, 1);
    this.#size--;
  }

  /** Removes a range that is empty, splits one that is too large, and shrinks a slab that is half unused. */
  #resize(number: number): void {
    const { slab, offsets, bytes } = this.#ranges[number] as Range;
    if (offsets.length === 0 && this.#ranges.length > 1) {
      this.#ranges.splice(number, 1);
      this.#starts.splice(number, 1);
      this.#starts[0] = "";
    } else if (bytes > maxRangeBytes && offsets.length > 1) {
      const middle = offsets.length >>> 1;
      const halves = [offsets.slice(0, middle), offsets.slice(middle)];
      this.#ranges.splice(number, 1, ...halves.map((half) => this.#packed(slab, half)));
      this.#starts.splice(number + 1, 0, slab.keyAt(offsets[middle] as number));
    } else if (slab.capacity > 2 * (bytes + minRoom))
      this.#ranges[number] = this.#packed(slab, offsets);
  }

  /** Returns a range of these records in a new slab, with room for `moreBytes`. */
  #packed(former: Slab, offsets: readonly number[], moreBytes = 0): Range {
    const bytes = offsets.reduce((sum, offset) => sum + former.sizeAt(offset), 0);
    const slab = new Slab(bytes + moreBytes + (Math.min(bytes, maxRangeBytes) >>> 2) + minRoom);
    return {
      owner: this.#owner,
      slab,
      offsets: slab.appendFrom(former, offsets),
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
    if (range.owner === this.#owner) return range;
    const own = { ...range, owner: this.#owner, offsets: range.offsets.slice() };
    this.#ranges[number] = own;
    return own;
  }
}

function* consume(ranges: Range[]): Generator<KvEntry, void, void> {
  for (let range = ranges.pop(); range !== undefined; range = ranges.pop())
    for (const offset of range.offsets) yield range.slab.entryAt(offset);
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

/**
 * A map with string keys that can be read in key order. A copy takes microseconds, however large the map is,
 * because it shares all ranges that neither map changes afterwards.
 *
 * The keys are divided into ranges, each with a hash table. So looking up or replacing a value needs no
 * search within a range, and a range is sorted only when it is read in order.
 *
 * Invariants:
 * - Range n has the keys from `#starts[n]` up to, but not including, `#starts[n + 1]`. `#starts[0]` is "".
 * - A map modifies only the ranges that it has made since its last copy. It clones others first.
 */

interface Range<V> {
  readonly owner: object;
  readonly values: Map<string, V>;
  /** The keys in order; null if they have changed since they were sorted. */
  sorted: readonly string[] | null;
}

/** A range with more keys is split. */
const maxRangeSize = 512;

export class OrderedMap<V> {
  #owner: object = {};
  #starts: string[] = [""];
  #ranges: Range<V>[] = [{ owner: this.#owner, values: new Map(), sorted: null }];
  #size = 0;

  get size(): number {
    return this.#size;
  }

  get(key: string): V | undefined {
    return this.#ranges[this.#rangeOf(key)]?.values.get(key);
  }

  set(key: string, value: V): void {
    const number = this.#rangeOf(key);
    const range = this.#own(number);
    const { size } = range.values;
    range.values.set(key, value);
    if (range.values.size === size) return;
    this.#size++;
    range.sorted = null;
    if (size === maxRangeSize) this.#split(number, key);
  }

  delete(key: string): void {
    const number = this.#rangeOf(key);
    if (!this.#ranges[number]?.values.has(key)) return;
    const range = this.#own(number);
    range.values.delete(key);
    range.sorted = null;
    this.#size--;
    if (range.values.size > 0 || this.#ranges.length === 1) return;
    this.#ranges.splice(number, 1);
    this.#starts.splice(number, 1);
    this.#starts[0] = "";
  }

  /**
   * Yields the values in key order, starting at `key`. The map must not change meanwhile, but may be copied.
   */
  *from(key: string): Generator<V, void, void> {
    for (let number = this.#rangeOf(key); number < this.#ranges.length; number++) {
      const range = this.#ranges[number] as Range<V>;
      for (const each of keysOf(range)) if (each >= key) yield range.values.get(each) as V;
    }
  }

  /** Returns an independent copy. */
  copy(): OrderedMap<V> {
    const copy = new OrderedMap<V>();
    copy.#starts = this.#starts.slice();
    copy.#ranges = this.#ranges.slice();
    copy.#size = this.#size;
    this.#owner = {};
    return copy;
  }

  /**
   * Moves the second half of a range into a new range. If the new key is the last one, moves only that key,
   * so that ranges are full when keys are inserted in order.
   */
  #split(number: number, newKey: string): void {
    const range = this.#ranges[number] as Range<V>;
    const keys = keysOf(range);
    const moved = keys.slice(newKey === keys.at(-1) ? -1 : keys.length / 2);
    const values = new Map<string, V>();
    for (const key of moved) {
      values.set(key, range.values.get(key) as V);
      range.values.delete(key);
    }
    range.sorted = null;
    this.#ranges.splice(number + 1, 0, { owner: this.#owner, values, sorted: moved });
    this.#starts.splice(number + 1, 0, moved[0] as string);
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

  /** Returns a range that may be modified. Clones it if a copy of the map shares it. */
  #own(number: number): Range<V> {
    const range = this.#ranges[number] as Range<V>;
    if (range.owner === this.#owner) return range;
    const own = { owner: this.#owner, values: new Map(range.values), sorted: range.sorted };
    this.#ranges[number] = own;
    return own;
  }
}

function keysOf(range: Range<unknown>): readonly string[] {
  range.sorted ??= [...range.values.keys()].sort();
  return range.sorted;
}

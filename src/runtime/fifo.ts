/**
 * A first-in, first-out queue in a ring buffer.
 *
 * Invariants:
 * - Adding and removing take amortised constant time.
 * - A removed value is not kept alive, and an empty queue releases a ring that a burst has made large.
 */

const LARGEST_IDLE_RING = 4096;

export class Fifo<T> {
  // The length is a power of two, or 0.
  #ring: (T | undefined)[] = [];
  #head = 0;
  #count = 0;

  get length(): number {
    return this.#count;
  }

  /** The value `index` places behind the first; undefined if there is none. */
  at(index: number): T | undefined {
    return index >= 0 && index < this.#count ? this.#ring[this.#slot(index)] : undefined;
  }

  /** Adds `value` at the end. */
  push(value: T): void {
    if (this.#count === this.#ring.length) this.#grow();
    this.#ring[this.#slot(this.#count++)] = value;
  }

  /** Adds `value` at the front. */
  unshift(value: T): void {
    if (this.#count === this.#ring.length) this.#grow();
    this.#head = this.#slot(-1);
    this.#ring[this.#head] = value;
    this.#count++;
  }

  /** Removes and returns the first value; undefined if there is none. */
  shift(): T | undefined {
    if (this.#count === 0) return undefined;
    const value = this.#ring[this.#head];
    this.#ring[this.#head] = undefined;
    this.#head = this.#slot(1);
    if (--this.#count === 0 && this.#ring.length > LARGEST_IDLE_RING) this.clear();
    return value;
  }

  clear(): void {
    this.#ring = [];
    this.#head = 0;
    this.#count = 0;
  }

  /** The values, first to last. */
  toArray(): T[] {
    const values: T[] = [];
    for (let i = 0; i < this.#count; i++) values.push(this.#ring[this.#slot(i)] as T);
    return values;
  }

  /** Removes and returns all values, first to last. */
  takeAll(): T[] {
    const values = this.toArray();
    this.clear();
    return values;
  }

  #slot(index: number): number {
    return (this.#head + index) & (this.#ring.length - 1);
  }

  #grow(): void {
    const ring: (T | undefined)[] = this.toArray();
    const size = Math.max(4, this.#count * 2);
    while (ring.length < size) ring.push(undefined);
    this.#ring = ring;
    this.#head = 0;
  }
}

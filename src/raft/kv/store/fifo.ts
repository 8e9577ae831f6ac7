/** A FIFO queue. `push` and `shift` take amortised constant time, and removed values can be collected. */

/** The number of vacant slots at which the array may be shortened. */
const minVacant = 1_024;

export class Fifo<T> {
  /** Slots before `#head` are vacant. */
  #slots: (T | null)[] = [];
  #head = 0;

  get length(): number {
    return this.#slots.length - this.#head;
  }

  push(value: T): void {
    this.#slots.push(value);
  }

  /** Removes and returns the oldest value, or returns undefined if there is none. */
  shift(): T | undefined {
    if (this.length === 0) return undefined;
    const first = this.#slots[this.#head] as T;
    this.#slots[this.#head++] = null;
    if (this.#head >= minVacant && this.#head * 2 >= this.#slots.length) {
      this.#slots.splice(0, this.#head);
      this.#head = 0;
    }
    return first;
  }

  clear(): void {
    this.#slots = [];
    this.#head = 0;
  }

  /** Returns the values, oldest first. */
  toArray(): T[] {
    return this.#slots.slice(this.#head) as T[];
  }
}

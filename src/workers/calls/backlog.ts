/** A FIFO queue for long backlogs: taking the first entry is O(1). */

const MIN_TAKEN = 1024;

export class Backlog<T> {
  #waiting: T[] = [];
  #taken = 0;

  get isEmpty(): boolean {
    return this.#taken === this.#waiting.length;
  }

  add(one: T): void {
    this.#waiting.push(one);
  }

  /** Adds `one` at the front. */
  putBack(one: T): void {
    if (this.#taken === 0) this.#waiting.unshift(one);
    else this.#waiting[--this.#taken] = one;
  }

  /** Adds `ones` at the front, in order. */
  addFirst(ones: readonly T[]): void {
    this.#waiting = [...ones, ...this.takeAll()];
  }

  /** Removes and returns the first entry. The queue must not be empty. */
  take(): T {
    const one = this.#waiting[this.#taken++] as T;
    const isMostlyTaken = this.#taken > MIN_TAKEN && this.#taken * 2 > this.#waiting.length;
    if (isMostlyTaken) this.#waiting = this.takeAll();
    return one;
  }

  takeAll(): T[] {
    const all = this.#waiting.slice(this.#taken);
    this.#waiting = [];
    this.#taken = 0;
    return all;
  }
}

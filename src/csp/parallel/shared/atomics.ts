/**
 * Go's sync/atomic Int32 and Int64: integers that threads share and change atomically.
 *
 * Invariants:
 * - They wrap around like Go's: only the low 32 or 64 bits of a result are kept.
 * - The address of an Int64 is even, as the 64-bit view of the shared memory requires.
 */

import {
  KIND,
  locationOf,
  registerShared,
  type SharedLocation,
  SharedObject,
} from "../../../workers/index.ts";
import { NotAnIntegerError } from "../errors.ts";

const plan32 = { kind: KIND.int32, words: 1 };

/** A 32-bit signed integer, shared between threads. */
export class AtomicInt32 extends SharedObject {
  readonly #words: Int32Array;
  readonly #address: number;

  /**
   * @param at internal: the location of an existing AtomicInt32.
   * @throws {NotAnIntegerError} if `value` is not an integer.
   */
  constructor(value = 0, at?: SharedLocation) {
    checkInt32("AtomicInt32", value);
    super(at, {
      ...plan32,
      init: (words, address) => {
        words[address] = value;
      },
    });
    const { agent, address } = locationOf(this);
    this.#words = agent.heap.words;
    this.#address = address;
  }

  /** Returns the value. */
  load(): number {
    return Atomics.load(this.#words, this.#address);
  }

  /**
   * Sets the value.
   *
   * @throws {NotAnIntegerError} if `value` is not an integer. So do the methods below.
   */
  store(value: number): void {
    checkInt32("store", value);
    Atomics.store(this.#words, this.#address, value);
  }

  /** Adds `delta` and returns the new value. */
  add(delta: number): number {
    checkInt32("add", delta);
    return (Atomics.add(this.#words, this.#address, delta) + delta) | 0;
  }

  /** Sets the value and returns the old one. */
  swap(value: number): number {
    checkInt32("swap", value);
    return Atomics.exchange(this.#words, this.#address, value);
  }

  /** Sets the value to `next` if it is `old`. Returns whether it did. */
  compareAndSwap(old: number, next: number): boolean {
    checkInt32("compareAndSwap", old);
    checkInt32("compareAndSwap", next);
    return Atomics.compareExchange(this.#words, this.#address, old, next) === (old | 0);
  }

  /** Clears the bits that are not in `mask` and returns the old value. */
  and(mask: number): number {
    checkInt32("and", mask);
    return Atomics.and(this.#words, this.#address, mask);
  }

  /** Sets the bits that are in `mask` and returns the old value. */
  or(mask: number): number {
    checkInt32("or", mask);
    return Atomics.or(this.#words, this.#address, mask);
  }

  describe(): string {
    return `atomic int32 ${this.#address}`;
  }
}

function checkInt32(caller: string, value: number): void {
  if (!Number.isInteger(value)) throw new NotAnIntegerError(caller, value);
}

registerShared(plan32, (at) => new AtomicInt32(0, at));

const plan64 = { kind: KIND.int64, words: 2 };

// One view per shared memory. A process has one memory; tests have several.
const views = new WeakMap<ArrayBufferLike, BigInt64Array>();

function viewOf({ buffer }: Int32Array): BigInt64Array {
  return views.getOrInsertComputed(buffer, () => new BigInt64Array(buffer));
}

/** A 64-bit signed integer, shared between threads. Its values are bigints. */
export class AtomicInt64 extends SharedObject {
  readonly #words: BigInt64Array;
  readonly #index: number;

  /**
   * @param at internal: the location of an existing AtomicInt64.
   * @throws {NotAnIntegerError} if `value` is not a bigint.
   */
  constructor(value = 0n, at?: SharedLocation) {
    checkInt64("AtomicInt64", value);
    super(at, {
      ...plan64,
      init: (words, address) => {
        viewOf(words)[address >> 1] = value;
      },
    });
    const { agent, address } = locationOf(this);
    this.#words = viewOf(agent.heap.words);
    this.#index = address >> 1;
  }

  /** Returns the value. */
  load(): bigint {
    return Atomics.load(this.#words, this.#index);
  }

  /**
   * Sets the value.
   *
   * @throws {NotAnIntegerError} if `value` is not a bigint. So do the methods below.
   */
  store(value: bigint): void {
    checkInt64("store", value);
    Atomics.store(this.#words, this.#index, value);
  }

  /** Adds `delta` and returns the new value. */
  add(delta: bigint): bigint {
    checkInt64("add", delta);
    return BigInt.asIntN(64, Atomics.add(this.#words, this.#index, delta) + delta);
  }

  /** Sets the value and returns the old one. */
  swap(value: bigint): bigint {
    checkInt64("swap", value);
    return Atomics.exchange(this.#words, this.#index, value);
  }

  /** Sets the value to `next` if it is `old`. Returns whether it did. */
  compareAndSwap(old: bigint, next: bigint): boolean {
    checkInt64("compareAndSwap", old);
    checkInt64("compareAndSwap", next);
    const was = Atomics.compareExchange(this.#words, this.#index, old, next);
    return was === BigInt.asIntN(64, old);
  }

  /** Clears the bits that are not in `mask` and returns the old value. */
  and(mask: bigint): bigint {
    checkInt64("and", mask);
    return Atomics.and(this.#words, this.#index, mask);
  }

  /** Sets the bits that are in `mask` and returns the old value. */
  or(mask: bigint): bigint {
    checkInt64("or", mask);
    return Atomics.or(this.#words, this.#index, mask);
  }

  describe(): string {
    return `atomic int64 ${this.#index << 1}`;
  }
}

function checkInt64(caller: string, value: bigint): void {
  if (typeof value !== "bigint") throw new NotAnIntegerError(caller, value, "bigint");
}

registerShared(plan64, (at) => new AtomicInt64(0n, at));

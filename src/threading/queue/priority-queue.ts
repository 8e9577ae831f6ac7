/**
 * Python's `queue.PriorityQueue`, and its default order: Python's `<` for numbers, strings and tuples.
 *
 * Invariants:
 * - The values form a binary heap: none comes before its parent.
 * - All comparisons are made before anything is moved, so a comparison that throws changes nothing.
 */

import { requireFunction } from "../../runtime/errors/argument-kinds.ts";
import { warnOfArgument } from "../../runtime/errors/options.ts";
import { NotComparableError } from "../errors.ts";
import { Queue } from "./queue.ts";

/**
 * A queue between threads that returns the smallest value first. Entries are typically arrays of a priority
 * and a value, `[2, "code"]`, like Python's tuples. If entries can have equal priorities and their values
 * cannot be compared, put a counter between the two, or pass your own `compare`.
 *
 * `put` and `get` throw NotComparableError if two values cannot be compared.
 */
export class PriorityQueue<T> extends Queue<T> {
  readonly #heap: T[] = [];
  readonly #compare: Compare<T>;

  /**
   * @param maxsize the largest number of values; no limit if it is 0 or less.
   * @param compare decides which of two values comes first; Python's `<` by default.
   */
  constructor(maxsize = 0, compare: Compare<T> = naturalOrder) {
    super(maxsize);
    this.#compare = requireFunction("PriorityQueue: compare", compare);
  }

  protected override stored(): number {
    return this.#heap.length;
  }

  protected override insert(value: T): void {
    const heap = this.#heap;
    const path: number[] = [];
    for (let at = heap.length; at > 0;) {
      const above = (at - 1) >> 1;
      if (!this.#before(value, heap[above] as T)) break;
      path.push(above);
      at = above;
    }
    let gap = heap.length;
    for (const above of path) {
      heap[gap] = heap[above] as T;
      gap = above;
    }
    heap[gap] = value;
  }

  protected override remove(): T {
    const heap = this.#heap;
    const end = heap.length - 1;
    const last = heap[end] as T;
    const path: number[] = [];
    for (let child = 1; child < end;) {
      const right = child + 1;
      if (right < end && this.#before(heap[right] as T, heap[child] as T)) child = right;
      if (!this.#before(heap[child] as T, last)) break;
      path.push(child);
      child = 2 * child + 1;
    }
    const least = heap[0] as T;
    let gap = 0;
    for (const child of path) {
      heap[gap] = heap[child] as T;
      gap = child;
    }
    heap[gap] = last;
    heap.pop();
    return least;
  }

  protected override clear(): void {
    this.#heap.length = 0;
  }

  #before(a: T, b: T): boolean {
    const order = this.#compare(a, b);
    if (typeof order === "boolean")
      warnOfArgument(
        "PriorityQueue: the result of compare",
        "a number",
        order,
        "write a < b ? -1 : a > b ? 1 : 0",
      );
    return order < 0;
  }
}

/** Compares two values. Returns a negative number if `a` comes first, a positive one if `b` does. */
export type Compare<T> = (a: T, b: T) => number;

/**
 * Orders numbers and dates by size, strings by code unit, and false before true. Arrays are ordered by the
 * first elements that differ; if there are none, the shorter array comes first.
 *
 * @throws {NotComparableError} if two values, or two elements at the same index, cannot be compared.
 */
export function naturalOrder(a: unknown, b: unknown): number {
  if (Array.isArray(a) && Array.isArray(b)) return arrayOrder(a, b);
  const [x, y] = [scalarOf(a), scalarOf(b)];
  if (x === undefined || y === undefined || !ofOneKind(x, y)) throw new NotComparableError(a, b);
  return x < y ? -1 : x > y ? 1 : 0;
}

function arrayOrder(a: readonly unknown[], b: readonly unknown[]): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    if (Object.is(a[i], b[i])) continue; // as in Python, what is the same needs no order
    const order = naturalOrder(a[i], b[i]);
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

type Scalar = number | bigint | string | boolean;

function scalarOf(value: unknown): Scalar | undefined {
  if (value instanceof Date) return value.getTime();
  const kind = typeof value;
  if (kind === "number" || kind === "bigint" || kind === "string" || kind === "boolean") {
    return value as Scalar;
  }
  return undefined;
}

/** Python compares numbers with each other and with booleans, but not with strings. */
function ofOneKind(a: Scalar, b: Scalar): boolean {
  return (typeof a === "string") === (typeof b === "string");
}

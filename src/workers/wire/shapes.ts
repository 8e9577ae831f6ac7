/**
 * Avoids repeating property keys in a packed value. Large values are mostly records with the same keys, such as a
 * thousand `{ x, y }` points. So a list of keys, called a *shape*, is written once, and later objects refer to it by
 * number.
 *
 * Invariant: shapes are numbered in the order in which they are written, and last for one value.
 */

interface Shape {
  readonly keys: readonly string[];
  readonly number: number;
}

/** Shapes are used only after this many objects, because they do not pay off in a small value. */
const OBJECTS_BEFORE_SHAPES = 8;

export class Shapes {
  /** The latest shape for each last key. */
  readonly #latest = new Map<string | undefined, Shape>();
  #count = 0;
  #objects = 0;

  /** Counts an object, and reports whether it gets a shape. */
  countObject(): boolean {
    return ++this.#objects > OBJECTS_BEFORE_SHAPES;
  }

  /** Returns the number of the shape with these keys; or -1, after adding it. */
  numberOf(keys: readonly string[]): number {
    const last = keys[keys.length - 1];
    const known = this.#latest.get(last);
    if (known !== undefined && areEqual(known.keys, keys)) return known.number;
    this.#latest.set(last, { keys, number: this.#count++ });
    return -1;
  }

  clear(): void {
    if (this.#count > 0) this.#latest.clear();
    this.#count = 0;
    this.#objects = 0;
  }
}

function areEqual(some: readonly string[], others: readonly string[]): boolean {
  if (some.length !== others.length) return false;
  for (let i = 0; i < some.length; i++) if (some[i] !== others[i]) return false;
  return true;
}

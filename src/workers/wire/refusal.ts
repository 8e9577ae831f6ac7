/**
 * Rejects values that cannot cross to another thread, before anything has moved. Structured clone would only
 * say that something could not be cloned, and might already have transferred other parts.
 *
 * Invariants:
 * - Everything that would be copied is visited once, in order; cycles are no problem.
 * - An object of which structured clone would make a plain object counts as data. Only the platform can carry
 *   its own objects: a MessagePort, a Blob, a CryptoKey, a SharedArrayBuffer.
 */

import { CannotCrossError } from "../errors.ts";

type Class = abstract new (...args: never[]) => unknown;

/** Classes whose instances cannot leave their thread. */
const threadLocalClasses: Class[] = [Promise, WeakMap, WeakSet];
if (typeof WeakRef === "function") threadLocalClasses.push(WeakRef);

/** Classes of which only the value is copied, without added properties. */
const copiedByValue: readonly Class[] = [
  ...[Date, RegExp, ArrayBuffer],
  ...[Number, String, Boolean, BigInt as unknown as Class],
];

const adviceByClass = new Map<Class, string>();

/** Registers a class whose instances cannot leave their thread. `advice` tells the user what to do instead. */
export function registerThreadLocal(local: Class, advice: string): void {
  threadLocalClasses.push(local);
  adviceByClass.set(local, advice);
}

function adviceFor(value: object): string | undefined {
  return [...adviceByClass].find(([local]) => value instanceof local)?.[1];
}

/** Reports whether `value` is an instance of a class whose instances cannot leave their thread. */
export function isThreadLocal(value: object): boolean {
  return threadLocalClasses.some((no) => value instanceof no);
}

/**
 * Searches `value` for a part that cannot cross and throws its error. Skips objects for which `crosses` is
 * true.
 *
 * @throws {CannotCrossError} with the path of the first such part.
 */
export function refuse(value: unknown, crosses: (value: object) => boolean): void {
  new Search(crosses).walk("value", value);
}

class Search {
  readonly #crosses: (value: object) => boolean;
  readonly #visited: Set<object> = new Set();

  constructor(crosses: (value: object) => boolean) {
    this.#crosses = crosses;
  }

  walk(path: string, value: unknown): void {
    if (typeof value === "function" || typeof value === "symbol") {
      throw new CannotCrossError(path, value);
    }
    if (typeof value !== "object" || value === null || this.#visited.has(value)) return;
    this.#visited.add(value);
    if (this.#crosses(value)) return;
    if (isThreadLocal(value)) throw new CannotCrossError(path, value, adviceFor(value));
    if (value instanceof Map) this.#map(path, value);
    else if (value instanceof Set) this.#set(path, value);
    else if (value instanceof Error) this.walk(`${path}.cause`, value.cause);
    else if (ArrayBuffer.isView(value)) this.walk(`${path}.buffer`, value.buffer);
    else if (!copiedByValue.some((plain) => value instanceof plain)) this.#properties(path, value);
  }

  #map(path: string, value: ReadonlyMap<unknown, unknown>): void {
    let entry = 0;
    for (const [key, inner] of value) {
      this.walk(`${path}.keys()[${entry}]`, key);
      this.walk(`${path}.values()[${entry++}]`, inner);
    }
  }

  #set(path: string, value: ReadonlySet<unknown>): void {
    let entry = 0;
    for (const inner of value) this.walk(`${path}.values()[${entry++}]`, inner);
  }

  #properties(path: string, value: object): void {
    if (categoryOf(value) === "platform") return;
    for (const [key, inner] of Object.entries(value)) this.walk(step(path, value, key), inner);
    if (categoryOf(value) === "refused") throw new CannotCrossError(path, value);
  }
}

function step(path: string, value: object, key: string): string {
  if (Array.isArray(value)) return `${path}[${key}]`;
  return /^[A-Za-z_$][\w$]*$/.test(key) ? `${path}.${key}` : `${path}[${JSON.stringify(key)}]`;
}

export type Category = "data" | "platform" | "refused";

const categories = new WeakMap<object, Category>();

/** Classifies an object that has no tag of its own in tags.ts. */
export function categoryOf(value: object): Category {
  if (value instanceof SharedArrayBuffer) return "platform";
  if (Array.isArray(value)) return "data";
  const prototype: unknown = Object.getPrototypeOf(value);
  if (typeof prototype !== "object" || prototype === null || prototype === Object.prototype) {
    return "data";
  }
  let category = categories.get(prototype);
  if (category === undefined) {
    category = isOrdinary(value) ? "data" : classifyByCloning(value);
    categories.set(prototype, category);
  }
  return category;
}

/** Reports whether `value` is an instance of an ordinary JavaScript class. */
function isOrdinary(value: object): boolean {
  if (Object.prototype.toString.call(value) !== "[object Object]") return false;
  for (let o: object | null = value; o !== null; o = Object.getPrototypeOf(o) as object | null) {
    // Node's own objects have such symbols, which say how to clone them.
    if (Object.getOwnPropertySymbols(o).some((s) => s.description?.startsWith("messaging_"))) {
      return false;
    }
  }
  return true;
}

// Classifies an object by cloning it. Structured clone refuses objects that must be transferred or cannot
// cross.
function classifyByCloning(value: object): Category {
  const clone = structuredClone; // its absence is no fault of the value
  try {
    return Object.getPrototypeOf(clone(value)) === Object.prototype ? "data" : "platform";
  } catch {
    return "refused";
  }
}

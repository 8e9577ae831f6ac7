/**
 * Errors between threads, thrown or sent. Structured clone would keep only the message, stack and cause.
 *
 * Invariants:
 * - Errors that programs compare by identity (`err === Canceled`) are the same on every thread that has them.
 * - Any other error arrives as an instance of its standard class, with its name, its code and its own properties.
 * - A property that cannot cross is left out. It never hides the error.
 */

import { nameForCopies } from "../../runtime/copies.ts";
import { describe } from "../../runtime/describe.ts";
import { categoryOf, refuse } from "./refusal.ts";
import { ERRORS } from "./tags.ts";

/** A thrown value. No sender could handle its refusal, so a cause in it that cannot cross is described instead. */
export class Thrown {
  readonly thrown: unknown;

  constructor(thrown: unknown) {
    this.thrown = thrown;
  }
}

const SENTINELS: readonly string[] = ["Canceled", "DeadlineExceeded"];
const registered = new Map<string, unknown>();
let restoreSentinel: ((error: Error) => void) | undefined;

/**
 * Registers one of the sentinels. Otherwise they are found only if the global object is not frozen.
 *
 * @param restore removes what earlier receivers have written on it.
 */
export function registerSentinel(
  name: string,
  error: unknown,
  restore: (error: Error) => void,
): void {
  restoreSentinel = restore;
  registered.set(name, error);
}

/** The sentinel of a kind in ERRORS; undefined if that is a class, or this thread has not loaded contexts. */
export function sentinelOf(kind: string): unknown {
  return registered.get(kind) ?? Reflect.get(globalThis, Symbol.for(nameForCopies(kind)));
}

/** The index of an error's kind in ERRORS. */
export function kindOf(error: Error): number {
  return ERRORS.findLastIndex((kind) =>
    SENTINELS.includes(kind)
      ? error === sentinelOf(kind)
      : error instanceof Reflect.get(globalThis, kind),
  );
}

/** Makes an error without a stack or other parts. */
export function makeError(kind: string, name: string, message: string): Error {
  let error: Error;
  if (kind === "DOMException") error = new DOMException(message, name);
  else if (kind === "AggregateError") error = new AggregateError([], message);
  else
    error = new (SENTINELS.includes(kind) ? Error : Reflect.get(globalThis, kind))(
      message || undefined,
    );
  Reflect.deleteProperty(error, "stack");
  if (error.name !== name) setPart(error, ["name", name, false]);
  return error;
}

export type Part = readonly [key: string, value: unknown, enumerable: boolean];

export function setPart(error: Error, [key, value, enumerable]: Part): void {
  Object.defineProperty(error, key, { value, enumerable, writable: true, configurable: true });
}

/**
 * Returns the parts of an error besides its name and message.
 *
 * @param describesCause whether a cause that is not data is replaced by its description. If not, it is left as it is.
 */
export function partsOf(error: Error, describesCause: boolean): Part[] {
  const keys = new Set(Object.getOwnPropertyNames(error));
  for (const key of ["stack", "code"]) if (key in error) keys.add(key); // they may be getters of the class
  for (const key of ["name", "message"]) keys.delete(key);
  const parts: Part[] = [];
  for (const key of keys) {
    const enumerable = Object.prototype.propertyIsEnumerable.call(error, key);
    try {
      const value: unknown = Reflect.get(error, key);
      if ((key === "cause" && !describesCause) || isData(value))
        parts.push([key, value, enumerable]);
      else if (key === "cause") parts.push([key, describe(value), enumerable]);
    } catch {
      // Its getter has thrown.
    }
  }
  return parts;
}

const BUILT_IN = [Map, Set, Date, RegExp, ArrayBuffer];

/** Reports whether `value` can cross without the platform's help. Errors in it can, since they leave out what cannot. */
function isData(value: unknown): boolean {
  let needsPlatform = false;
  try {
    refuse(value, (inner) => {
      if (inner instanceof Error) return true;
      const isBuiltIn = ArrayBuffer.isView(inner) || BUILT_IN.some((each) => inner instanceof each);
      needsPlatform ||= !isBuiltIn && categoryOf(inner) === "platform";
      return false;
    });
    return !needsPlatform;
  } catch {
    return false;
  }
}

/** Appends `where` to the stack of an error that has arrived. A sentinel is restored instead. */
function appendToStack(error: Error, where: string): void {
  if (SENTINELS.some((kind) => error === sentinelOf(kind))) restoreSentinel?.(error);
  else setPart(error, ["stack", error.stack ? `${error.stack}\n${where}` : where, false]);
}

/** A thrown value, ready to be put into a slot. */
export type PackedError = Thrown;

/** Packs a thrown value. If it then cannot be put into a slot, use `describeThrown`. */
export function packError(thrown: unknown): PackedError {
  return new Thrown(thrown);
}

/** Packs only the name and message of an error, or the description of another value. */
export function describeThrown(thrown: unknown): PackedError {
  if (!(thrown instanceof Error)) return new Thrown(describe(thrown));
  try {
    return new Thrown(
      makeError("Error", String(thrown.name), String(thrown.message).slice(0, LONGEST_MESSAGE)),
    );
  } catch {
    return new Thrown(describe(thrown)); // a getter has thrown
  }
}

/** Short enough to fit where the whole error did not. */
const LONGEST_MESSAGE = 1000;

/** Unpacks a thrown value. `where` is appended to its stack. */
export function unpackError({ thrown }: PackedError, where: string): unknown {
  if (thrown instanceof Error) appendToStack(thrown, where);
  return thrown;
}

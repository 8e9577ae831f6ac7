/**
 * Recognises the built-in objects that the packer copies itself. `instanceof` alone would miss those of another realm,
 * such as a context of node:vm or the sandbox of Jest, and would accept an object that only inherits from the class.
 */

import { isShared } from "../platform/shared-memory.ts";

export type BuiltIn = "date" | "regexp" | "map" | "set" | "error" | "buffer" | "view" | "boxed";

interface Class {
  readonly name: string;
  readonly prototype: object;
  [Symbol.hasInstance](value: unknown): boolean;
}

/** Each class with a getter or method that throws unless its receiver is a real instance. */
const CLASSES: readonly (readonly [Class, member: string, BuiltIn])[] = [
  [Date, "getTime", "date"],
  [RegExp, "source", "regexp"],
  [Map, "size", "map"],
  [Set, "size", "set"],
  [ArrayBuffer, "byteLength", "buffer"],
  [Number, "valueOf", "boxed"],
  [String, "valueOf", "boxed"],
  [Boolean, "valueOf", "boxed"],
  [BigInt, "valueOf", "boxed"],
];

const tagOf = (value: object): string => Object.prototype.toString.call(value).slice(8, -1);

/** Returns the kind of a built-in object; undefined for any other. */
export function builtInKind(value: object): BuiltIn | undefined {
  if (ArrayBuffer.isView(value)) return "view";
  // For an instance of this realm, use the object's own member, so that a subclass or a proxy may override it.
  for (const [Class, member, kind] of CLASSES) {
    if (value instanceof Class) return works(value, member, value) ? kind : undefined;
  }
  if (isError(value)) return "error";
  const tag = tagOf(value);
  for (const [{ name, prototype }, member, kind] of CLASSES) {
    if (tag === name) return works(prototype, member, value) ? kind : undefined;
  }
  return undefined;
}

function works(owner: object, member: string, receiver: object): boolean {
  try {
    const found: unknown = Reflect.get(owner, member, receiver);
    if (typeof found === "function") found.call(receiver);
    return true;
  } catch {
    return false;
  }
}

/** Like `instanceof Error`, for the errors of any realm. */
export function isError(value: unknown): value is Error {
  if (value instanceof Error || Error.isError(value)) return true;
  return typeof value === "object" && value !== null && tagOf(value) === "DOMException";
}

/** Like `instanceof ArrayBuffer`, for the buffers of any realm. */
export function isBuffer(value: object): value is ArrayBuffer {
  return value instanceof ArrayBuffer || tagOf(value) === "ArrayBuffer";
}

/** Reports whether the buffer of a view is shared memory. Quick for an ordinary buffer. */
export function isSharedBuffer(buffer: ArrayBufferLike): buffer is SharedArrayBuffer {
  return !(buffer instanceof ArrayBuffer) && isShared(buffer);
}

/** Reports whether `buffer` has been transferred. */
export function isDetached(buffer: ArrayBufferLike): boolean {
  return buffer.byteLength === 0 && (buffer as ArrayBuffer).detached === true;
}

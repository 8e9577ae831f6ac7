/**
 * The description of a value in an error message, in terms that the user knows.
 *
 * Invariant: describing never throws, and the result is short. It shows the keys of an object, but never their values.
 */

import { incompatibleCopyNote } from "./copies.ts";

const KIND: unique symbol = Symbol.for("goroutine-kit/kind");

/** Gives the instances of a private class a description, such as "a channel". Call it in a static block. */
export function describeAs(type: { prototype: object }, kind: string): void {
  (type.prototype as Record<symbol, unknown>)[KIND] = kind;
}

/** Describes a value for an error message: `5`, `the string "5"`, `a promise`, `an object with keys a, b`. */
export function describe(value: unknown): string {
  try {
    if (typeof value === "string") return `the string ${JSON.stringify(shortened(value))}`;
    if (typeof value === "function")
      return value.name ? `the function ${shortened(value.name)}` : "a function";
    if (typeof value === "object" && value !== null)
      return shortened(kindOf(value as Record<PropertyKey, unknown>)) + incompatibleCopyNote(value);
    return shortened(typeof value === "bigint" ? `${value}n` : String(value));
  } catch {
    return "an object"; // a proxy or a getter has thrown
  }
}

/** Replaces a string by a value that is described as "a string". Use it where the text does not help and may be a secret. */
export function withoutText(value: unknown): unknown {
  return typeof value === "string" ? { [KIND]: "a string" } : value;
}

function kindOf(value: Record<PropertyKey, unknown>): string {
  if (typeof value[KIND] === "string") return value[KIND];
  if (Array.isArray(value)) return "an array";
  if (typeof value.then === "function") return "a promise";
  if (typeof value.deadline === "function") return "a context";
  // The class of a generator object has no name.
  const name = value.constructor?.name || (value[Symbol.toStringTag] as string | undefined);
  if (name && name !== "Object") return `an object of class ${name}`;
  const keys = Object.keys(value).join(", ");
  return keys ? `an object with keys ${keys}` : "an object";
}

function shortened(text: string): string {
  return text.length > 100 ? `${text.slice(0, 100)}...` : text;
}

/**
 * The description of a value in an error message, in terms that the user knows.
 *
 * Invariants:
 * - Describing never throws, and the result is short.
 * - A value may be a user's data, and messages end up in logs. So no text and no key is shown,
 *   unless the caller marks the value as a setting.
 */

import { incompatibleCopyNote } from "../copies.ts";

const KIND: unique symbol = Symbol.for("goroutine-kit/kind");

/** Gives the instances of a private class a description, such as "a channel". Call it in a static block. */
export function describeAs(type: { prototype: object }, kind: string): void {
  (type.prototype as Record<symbol, unknown>)[KIND] = kind;
}

/** Describes a value for an error message: `5`, `a string`, `a promise`, `an object of class Map`. */
export function describe(value: unknown): string {
  try {
    if (typeof value === "string") return "a string";
    if (typeof value === "function")
      return value.name ? `the function ${shortened(value.name)}` : "a function";
    if (typeof value === "object" && value !== null)
      return kindOf(value as Record<PropertyKey, unknown>) + incompatibleCopyNote(value);
    return shortened(typeof value === "bigint" ? `${value}n` : String(value));
  } catch {
    return "an object"; // a proxy or a getter has thrown
  }
}

/**
 * Marks a value as a setting, such as a limit, a name or one of several choices. If it is a string,
 * `describe` quotes it.
 */
export function setting(value: unknown): unknown {
  if (typeof value !== "string") return value;
  return { [KIND]: `the string ${JSON.stringify(shortened(value))}` };
}

/** Marks a value as an object of options, whose keys `describe` then lists. */
export function optionNames(options: unknown): unknown {
  const keys = describe(options) === "an object" ? Object.keys(options as object).join(", ") : "";
  return keys ? { [KIND]: `an object with keys ${shortened(keys)}` } : options;
}

function kindOf(value: Record<PropertyKey, unknown>): string {
  if (typeof value[KIND] === "string") return value[KIND];
  if (Array.isArray(value)) return "an array";
  if (typeof value.then === "function") return "a promise";
  if (typeof value.deadline === "function") return "a context";
  // The class of a generator object has no name.
  const name = value.constructor?.name || (value[Symbol.toStringTag] as string | undefined);
  return name && name !== "Object" ? `an object of class ${shortened(name)}` : "an object";
}

function shortened(text: string): string {
  return text.length > 100 ? `${text.slice(0, 100)}...` : text;
}

/** The description of a wrong argument in an error message. */

import { incompatibleCopyNote } from "./copies.ts";

/** Describes a value for an error message. */
export function describe(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return `function ${value.name || "anonymous"}`;
  if (typeof value === "object" && value !== null) {
    // The class of a generator object has no name.
    const name = (value.constructor?.name ?? "null") || Reflect.get(value, Symbol.toStringTag);
    return `an object of class ${name ?? "anonymous"}${incompatibleCopyNote(value)}`;
  }
  return typeof value === "bigint" ? `${value}n` : String(value);
}

/**
 * The error classes of this package that survive the way to another thread. The sender writes the
 * key of an error's class, and the receiver looks it up here.
 *
 * Invariants:
 * - A class is recognised by its prototype, never by an error's name, which a user's error may have too.
 * - The receiver does not call the constructor, so a registered class must have no private members.
 */

const prototypes = new Map<string, object>();
const keys = new Map<object, string>();

/** Registers the error classes among `members`. `group` tells apart classes of the same name. */
export function registerErrors(group: string, members: Readonly<Record<string, unknown>>): void {
  for (const [name, member] of Object.entries(members)) {
    if (typeof member !== "function" || !(member.prototype instanceof Error)) continue;
    prototypes.set(`${group}.${name}`, member.prototype);
    keys.set(member.prototype, `${group}.${name}`);
  }
}

/** Returns the key of the nearest registered class of `error`, or an empty string. */
export function classKeyOf(error: Error): string {
  for (let o = Object.getPrototypeOf(error); o !== null; o = Object.getPrototypeOf(o)) {
    const key = keys.get(o);
    if (key !== undefined) return key;
  }
  return "";
}

/** Makes `error` an instance of the class with that key, if this thread has loaded it. */
export function restoreClass(error: Error, key: string): void {
  const prototype = prototypes.get(key);
  if (prototype !== undefined) Object.setPrototypeOf(error, prototype);
}

/**
 * Support for several copies of this package in one program, such as its ES modules beside its CommonJS
 * build, or the copies that two dependencies have installed. A goroutine of one copy can wait for a channel,
 * lock or context of another.
 *
 * Each copy has its own scheduler; only objects are shared. A waiter of one copy parks in a queue of another,
 * whose `ready` resumes it through its own methods. A single global scheduler was rejected: every operation
 * would access scheduler state through an object instead of module variables, and all copies would depend on
 * the layout of the whole scheduler instead of the few shared classes.
 *
 * Invariants:
 * - Anything that one copy must recognise in another is identified by a registered symbol whose name contains
 *   PROTOCOL.
 * - PROTOCOL is incremented when a shared class loses or changes a member: Waiter, WaitQueue,
 *   Goroutine, Channel, Case, Locker (test/runtime/copies.isolated.test.ts lists them). Adding one
 *   needs no new protocol. Copies with different protocols reject each other's objects with an
 *   error that names both versions.
 */

/** The version of the package. */
export const VERSION = "0.22.0";
/** The version of the interface between copies. */
export const PROTOCOL = 1;

/** The registered name for `of`, the same in all copies with this protocol. */
export function nameForCopies(of: string): string {
  return `goroutine-kit/${PROTOCOL}/${of}`;
}

/** The property by which an object identifies the copy that created it. */
export const BRAND: unique symbol = Symbol.for("goroutine-kit/maker");

/** Identifies a copy of this package. */
export interface Brand {
  readonly version: string;
  readonly protocol: number;
}

export const thisCopy: Brand = { version: VERSION, protocol: PROTOCOL };

/** A note for error messages if `value` comes from an incompatible copy, else an empty string. */
export function incompatibleCopyNote(value: object): string {
  const brand = (value as { [BRAND]?: Brand })[BRAND];
  if (brand === undefined || brand.protocol === PROTOCOL) return "";
  return ` of goroutine-kit ${brand.version}, which goroutine-kit ${VERSION} cannot work with (protocols ${brand.protocol} and ${PROTOCOL}): install one version of both`;
}

/** Returns a value shared by all copies with this protocol; the first caller creates it. */
export function sharedByCopies<T>(name: string, make: () => T): T {
  const key = Symbol.for(nameForCopies(name));
  const root = globalThis as { [key: symbol]: T | undefined };
  const found = root[key];
  if (found !== undefined) return found;
  const made = make();
  // If the program has frozen its global object, each copy keeps its own value.
  if (Object.isExtensible(root)) Object.defineProperty(root, key, { value: made });
  return made;
}

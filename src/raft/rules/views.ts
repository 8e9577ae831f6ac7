/**
 * Which transports and storages may be given commands that are views of a larger buffer. Code that
 * reads `data.buffer`, or makes a structured clone, would take the neighbouring commands too.
 *
 * Invariant: a user's code gets views only if it sets `acceptsViews`. The built-in classes do not
 * have that property, because a subclass, a spread copy or a Proxy would inherit it. They register
 * each instance here instead.
 */

/** Reports whether a transport or storage accepts views at the moment. */
export type ViewCheck = () => boolean;

const builtIns = new WeakMap<object, ViewCheck>();

/**
 * Registers a built-in transport or storage. `isUnchanged` reports whether the methods that get
 * entries are still its own.
 */
export function registerBuiltIn(part: object, isUnchanged: ViewCheck): void {
  builtIns.set(part, isUnchanged);
}

/** Returns the check for a transport or storage, or null if it never accepts views. */
export function viewCheckOf(part: {
  readonly acceptsViews?: boolean | undefined;
}): ViewCheck | null {
  if (part.acceptsViews === undefined) return builtIns.get(part) ?? null;
  return part.acceptsViews === true ? always : null;
}

const always: ViewCheck = () => true;

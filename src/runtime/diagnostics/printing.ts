/**
 * What `console.log` prints for a channel, a lock or a context in Node, Bun and Deno.
 *
 * Invariants:
 * - The result is always a string. Chai would recurse forever if it got the object back.
 * - Unlike `describe`, printing assigns no number to a channel, so adding a log line does not change a report.
 */

import { attempt } from "../platform/host.ts";

/**
 * Makes the instances of a class print as `line`. Call it in a static block, which keeps it out of
 * the public types.
 */
export function printAs<T>(
  type: { prototype: T },
  line: (object: T, show: (value: unknown) => string) => string,
): void {
  (type.prototype as Record<symbol, unknown>)[Symbol.for("nodejs.util.inspect.custom")] = function (
    this: T,
    depth: number | null,
    options: object,
    inspect: (value: unknown, options: object) => string,
  ) {
    const show = (value: unknown): string => inspect(value, { ...options, depth });
    // `this` may be a proxy, which has no private fields.
    return (
      attempt(() => line(this, show)) ?? `an object of class ${(this as object).constructor?.name}`
    );
  };
}

/**
 * Like `printAs`, but appends the object's public fields, such as those of a subclass. `shown`
 * names one that `line` has already.
 */
export function printWithFields<T extends object>(
  type: { prototype: T },
  line: (object: T) => string = String,
  shown: string = "",
): void {
  const seen = new Set<T>(); // objects may refer to each other, so one print expands each only once
  printAs(type, (object, show) => {
    const { [shown]: _, ...fields } = Object.getOwnPropertyDescriptors<object>(object);
    if (Object.keys(fields).length === 0 || seen.has(object)) return line(object);
    const isOutermost = seen.add(object).size === 1;
    const text = attempt(() => ` ${show(Object.defineProperties({}, fields))}`) ?? "";
    if (isOutermost) seen.clear();
    return line(object) + text;
  });
}

// Hides Node's internals from the package, as if Node had renamed them. Node's own modules still find them.

/** Makes the member `name` of `object`, and of all that inherit from it, undefined for all but Node. */
export function hideMember(object: object, name: string): void {
  const inherited: unknown = Reflect.get(object, name);
  const values = new WeakMap<object, unknown>();
  Object.defineProperty(object, name, {
    configurable: true,
    get(this: object) {
      const reader = new Error().stack?.split("\n")[2] ?? "";
      if (!/[ (]node:/.test(reader)) return undefined;
      return values.has(this) ? values.get(this) : inherited;
    },
    set(this: object, value: unknown) {
      values.set(this, value);
    },
  });
}

/** Hides the symbols whose descriptions match. Node has its own copy of the function that lists them. */
export function hideSymbols(descriptions: RegExp): void {
  const list = Object.getOwnPropertySymbols;
  Object.getOwnPropertySymbols = (object) =>
    list(object).filter(({ description }) => !descriptions.test(description ?? ""));
}

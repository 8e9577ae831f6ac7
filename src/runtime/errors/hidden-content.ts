/** Recognises objects that a copy of their own properties would empty, so that they can be refused instead. */

/** The declaration of an instance's private field. A method or a static field is no content. */
const PRIVATE_FIELD = /(?<!\.|static\s*)#[\w$]+(?=\s*[=;}\n/])/g;

const byPrototype = new WeakMap<object, boolean>();

/** Reports whether `value`, which has no enumerable properties, has content all the same. */
export function hidesContent(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === null || prototype === Object.prototype) return false;
  return byPrototype.getOrInsertComputed(
    prototype,
    () => showsContent(prototype) || hidesContent(prototype),
  );
}

/** The signs are a private field, a getter, an inherited value, or the tag of a class with internal slots. */
function showsContent(prototype: object): boolean {
  const properties: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(prototype);
  const isContent = ([key, each]: [string, PropertyDescriptor]): boolean => {
    if ("get" in each) return key !== "__proto__";
    if (typeof each.value !== "function") return each.enumerable === true;
    const source = key === "constructor" ? Function.prototype.toString.call(each.value) : "";
    // A comment or a string may look like a declaration, but nothing uses it.
    return source.match(PRIVATE_FIELD)?.some((name) => source.includes(`.${name}`)) ?? false;
  };
  return (
    properties[Symbol.toStringTag]?.value !== undefined ||
    Object.entries(properties).some(isContent)
  );
}

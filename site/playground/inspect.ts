/**
 * The part of Node's `util.inspect` that shows plain data on one line.
 *
 * Invariant: the text is Node's, unless `doubt` is called. It is then still readable.
 */

/** Notes a kind of value whose text may differ from Node's. */
export type Doubt = (what: string) => void;

/** Beyond these limits, Node breaks lines or abbreviates. */
const LONGEST_LINE = 71;
const MOST_ELEMENTS = 6;
const MOST_LEVELS = 3;

const CUSTOM = Symbol.for("nodejs.util.inspect.custom");

export function inspect(value: unknown, doubt: Doubt): string {
  const text = nested(value, [], doubt);
  if (text.length > LONGEST_LINE || text.includes("\n")) doubt("a long value");
  return text;
}

function nested(value: unknown, parents: readonly unknown[], doubt: Doubt): string {
  if (typeof value === "string") return quoted(value, doubt);
  if (typeof value === "bigint") return `${value}n`;
  if (Object(value) !== value) return Object.is(value, -0) ? "-0" : String(value);
  if (parents.length >= MOST_LEVELS || parents.includes(value)) doubt("a deeply nested value");
  if (parents.includes(value)) return "[Circular]";
  return objectText(value as object, (part) => nested(part, [...parents, value], doubt), doubt);
}

function objectText(value: object, show: (part: unknown) => string, doubt: Doubt): string {
  // Channels and locks describe themselves; their fields lead into the scheduler.
  const custom: unknown = Reflect.get(value, CUSTOM);
  if (typeof custom === "function") {
    const text: unknown = custom.call(value, MOST_LEVELS - 1, {}, show);
    return typeof text === "string" ? text : show(text);
  }
  const name = value.constructor?.name ?? "Object";
  const elements = elementsOf(value, show);
  if (elements !== undefined) {
    const isArray = name === "Array";
    const keys = isArray ? elements.length + 1 : 0;
    const isPlain = /^(Array|Map|Set)$/.test(name) && Reflect.ownKeys(value).length === keys;
    if (!isPlain) doubt(`an unusual ${name}`);
    if (isArray && elements.length > MOST_ELEMENTS) doubt("a long array");
    return isArray
      ? listed("[", elements, "]")
      : listed(`${name}(${elements.length}) {`, elements, "}");
  }
  const kind = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (kind === "Date" && name === kind) return (value as Date).toJSON() ?? "Invalid Date";
  if (kind !== "Object" || value instanceof Error || !(value instanceof Object))
    doubt(`an object of the class ${name}`);
  if (typeof value === "function") return `[Function: ${value.name}]`;
  if (value instanceof Error || value instanceof RegExp) return String(value);
  return listed(name === "Object" ? "{" : `${name} {`, fieldsOf(value, show, doubt), "}");
}

function elementsOf(value: object, show: (part: unknown) => string): string[] | undefined {
  if (value instanceof Map) return [...value].map((pair) => pair.map(show).join(" => "));
  if (!Array.isArray(value) && !(value instanceof Set) && !ArrayBuffer.isView(value))
    return undefined;
  return Array.from(value as Iterable<unknown>, (each) => show(each));
}

function fieldsOf(value: object, show: (part: unknown) => string, doubt: Doubt): string[] {
  if (Object.getOwnPropertySymbols(value).length > 0) doubt("an object with symbols");
  return Object.keys(value).map((key) => {
    const field = Object.getOwnPropertyDescriptor(value, key) as PropertyDescriptor;
    if (!("value" in field) || /^(__proto__|constructor)$/.test(key)) doubt(`the property ${key}`);
    return `${/^[a-zA-Z_]\w*$/.test(key) ? key : quoted(key, doubt)}: ${show(field.value)}`;
  });
}

function listed(open: string, parts: readonly string[], close: string): string {
  return parts.length === 0 ? open + close : `${open} ${parts.join(", ")} ${close}`;
}

function quoted(text: string, doubt: Doubt): string {
  if (!/['\\\p{Cc}\p{Cs}]/u.test(text)) return `'${text}'`;
  doubt("a string with quotes or escapes inside another value");
  return JSON.stringify(text);
}

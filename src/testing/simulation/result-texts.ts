/**
 * Describes the result of a run as text. Each run returns new objects, so results are compared as text. JSON is easy to
 * read but hides differences, such as the contents of a Map, so each result has both a short text and an exact one.
 *
 * Invariant: the exact text shows types, classes, enumerable properties and the contents of the
 * built-in classes, all in their order.
 */

export interface Texts {
  /** A string itself; else JSON, if that shows the contents; else the exact text. */
  readonly short: string;
  /** JSON, for a value that JSON describes exactly. */
  readonly exact: string;
}

/** Never throws, whatever the getters of `value` do. */
export function textsOf(value: unknown): Texts {
  try {
    if (isJson(value, 0)) {
      const exact = JSON.stringify(value);
      return { short: typeof value === "string" ? value : exact, exact };
    }
    const writer = new ExactWriter();
    const exact = writer.write(value);
    if (writer.isBeyondJson) return { short: exact, exact };
    const json = typeof value === "bigint" ? undefined : JSON.stringify(value);
    return { short: json ?? String(value), exact };
  } catch (error) {
    const exact = `a result that cannot be read (${error instanceof Error ? error.message : typeof error})`;
    return { short: exact, exact };
  }
}

/** Ends the quick check in a circular structure. */
const DEEPEST_JSON = 64;

function isJson(value: unknown, depth: number): boolean {
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (typeof value !== "object") return typeof value === "string" || typeof value === "boolean";
  if (value === null) return true;
  if (depth === DEEPEST_JSON) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Array.prototype) {
    for (const each of value as unknown[]) if (!isJson(each, depth + 1)) return false;
    return true;
  }
  if (prototype !== Object.prototype) return false;
  for (const key in value) if (!isJson((value as Fields)[key], depth + 1)) return false;
  return true;
}

type Fields = Readonly<Record<string, unknown>>;

class ExactWriter {
  /** True if JSON would hide some of the contents, or fail. */
  isBeyondJson = false;
  readonly #ancestors: object[] = [];

  write(value: unknown): string {
    if (typeof value === "string") return JSON.stringify(value);
    if (typeof value === "function") return `function ${value.name}`;
    if (typeof value === "bigint") {
      this.isBeyondJson ||= this.#ancestors.length > 0;
      return `${value}n`;
    }
    if (typeof value !== "object" || value === null)
      return Object.is(value, -0) ? "-0" : String(value);
    const depth = this.#ancestors.indexOf(value);
    if (depth >= 0) {
      this.isBeyondJson = true;
      return `Circular(${depth})`;
    }
    this.#ancestors.push(value);
    const text = this.#object(value as Fields);
    this.#ancestors.pop();
    return text;
  }

  #object(value: Fields): string {
    if (Array.isArray(value)) return `[${this.#list(value)}]`;
    const name = (Object.getPrototypeOf(value) as object | null)?.constructor?.name ?? "Object";
    const { toJSON } = value;
    if (typeof toJSON === "function") return `${name}(${this.#json(value, toJSON.call(value))})`;
    if (ArrayBuffer.isView(value) && Symbol.iterator in value) {
      return `${name}(${this.#list(value as Iterable<unknown>)})`;
    }
    const contents = contentsOf(value);
    const fields = Object.keys(value)
      .map((key) => `${JSON.stringify(key)}:${this.write(value[key])}`)
      .join();
    if (contents === undefined) return `${name === "Object" ? "" : name}{${fields}}`;
    this.isBeyondJson = true;
    return `${name}(${this.#list(contents)})${fields === "" ? "" : `{${fields}}`}`;
  }

  #json(value: object, json: unknown): string {
    return this.write(json === value ? Object.entries(value) : json);
  }

  #list(values: Iterable<unknown>): string {
    return Array.from(values, (each) => this.write(each)).join();
  }
}

/** Returns what an object of a built-in class holds beside its enumerable properties; undefined for other objects. */
function contentsOf(value: object): Iterable<unknown> | undefined {
  // Not by `instanceof` alone, since Jest runs each test file in a realm of its own.
  const tag = Object.prototype.toString.call(value).slice("[object ".length, -1);
  if (tag === "Error" || tag === "DOMException" || value instanceof Error) {
    const { name, message, cause, errors, error, suppressed } = value as Fields;
    const details = [cause, errors, error, suppressed].filter((each) => each !== undefined);
    return [name === value.constructor?.name ? [] : [name], [message], details].flat();
  }
  if (tag === "RegExp") return [(value as RegExp).source, (value as RegExp).flags];
  if (tag.endsWith("ArrayBuffer")) return new Uint8Array(value as ArrayBuffer);
  if (ArrayBuffer.isView(value))
    return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
  if (["Number", "String", "Boolean", "BigInt"].includes(tag)) return [value.valueOf()];
  // Maps, sets, headers and other collections. An iterator would be used up.
  const isCollection = Symbol.iterator in value && "forEach" in value && !("next" in value);
  return isCollection ? (value as Iterable<unknown>) : undefined;
}

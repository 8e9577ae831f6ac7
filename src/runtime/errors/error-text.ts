/** The text of a thrown value in reports. A report must name the failure, however deeply other errors wrap it. */

import { attempt } from "../platform/host.ts";
import { endingOf, someCause, wrappedBy } from "./cancel-errors.ts";

/** The text of a thrown value, which can be anything. An object without a text of its own is shown by its fields. */
export function textOf(thrown: unknown): string {
  try {
    if (thrown instanceof Error) return `${thrown.name}: ${inspect(thrown.message, 0)}`;
    return inspect(thrown, 0);
  } catch {
    return "an object without a text";
  }
}

/** Like `textOf`, but shows only the message of a plain object, which some libraries use as an error. */
export function messageOf(thrown: unknown): string {
  const isPlain = attempt(() => !(thrown instanceof Error) && ownTextOf(thrown) === undefined);
  const message = isPlain && attempt(() => (thrown as Error).message);
  return typeof message === "string" && message !== "" ? message : textOf(thrown);
}

/** The result of `String`, unless that says nothing, as in "[object Object]". */
function ownTextOf(value: unknown): string | undefined {
  const text = Array.isArray(value) ? undefined : attempt(() => String(value));
  return typeof value === "object" && text?.startsWith("[object ") ? undefined : text;
}

const MOST_LEVELS = 3;
const MOST_FIELDS = 12;
const LONGEST_FIELD = 300;

/** A short form of Node's `util.inspect`, which other platforms lack. */
function inspect(value: unknown, level: number): string {
  const text = ownTextOf(value);
  if (text !== undefined) return typeof value === "string" && level > 0 ? `"${text}"` : text;
  if (level === MOST_LEVELS) return "...";
  const isList = Array.isArray(value) || value instanceof Set;
  const entries = isList || value instanceof Map ? value.entries() : propertiesOf(value as object);
  const fields: string[] = [];
  for (const [key, each] of entries) {
    if (fields.length === MOST_FIELDS) {
      fields.push("...");
      break;
    }
    const field = (isList ? "" : `${String(key)}: `) + inspect(each, level + 1);
    fields.push(field.length > LONGEST_FIELD ? `${field.slice(0, LONGEST_FIELD)}...` : field);
  }
  const kind = (value as object).constructor?.name ?? "Object";
  const prefix = kind === "Object" || kind === "Array" ? "" : `${kind} `;
  return isList ? `${prefix}[${fields.join(", ")}]` : `${prefix}{${fields.join(", ")}}`;
}

/** Includes the inherited getters of the platform's objects, such as the status of a Response. */
function* propertiesOf(object: object): Generator<[string, unknown]> {
  for (const key in object) {
    const value = attempt(() => Reflect.get(object, key));
    if (typeof value !== "function") yield [key, value];
  }
}

/** The stack of a thrown value, or its text if it has none. */
function stackOf(thrown: unknown): string {
  const stack = attempt(() => thrown instanceof Error && thrown.stack);
  return typeof stack === "string" ? stack : messageOf(thrown);
}

const MOST_LISTED = 8;

/** A getter can make new errors each time, so the search ends after this many. */
const MOST_SEARCHED = 100_000;

/**
 * Lists the errors that `error` wraps and does not already mention, each after a line break. If there are too many, it
 * prefers the original failures to the errors around them and to cancellations.
 */
export function wrappedLines(
  error: unknown,
  format: (part: unknown) => string = messageOf,
): string {
  const byText = new Map<string, unknown>();
  let left = MOST_SEARCHED;
  someCause(error, (part) => {
    if (part !== error && !byText.has(messageOf(part))) byText.set(messageOf(part), part);
    return --left === 0;
  });
  const parts = [...byText.values()];
  const isFailure = (part: unknown) => wrappedBy(part).length === 0 && endingOf(part) === undefined;
  const listed = [...new Set([...parts.filter(isFailure), ...parts])].slice(0, MOST_LISTED);
  const known = format(error);
  const lines = parts
    .filter((part) => listed.includes(part))
    .map(format)
    .filter((text) => !known.includes(text))
    .map((text) => `\n  wraps ${text}`);
  const more = parts.length - listed.length;
  return lines.join("") + (more > 0 ? `\n  and ${more} more` : "");
}

/** The text of a thrown value, followed by those of the errors that it wraps. */
export function fullTextOf(thrown: unknown): string {
  return messageOf(thrown) + wrappedLines(thrown);
}

/** The stack of a thrown value, followed by those of the errors that it wraps. */
export function fullStackOf(thrown: unknown): string {
  return stackOf(thrown) + wrappedLines(thrown, stackOf);
}

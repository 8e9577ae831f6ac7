/** The text of a thrown value in reports. A report must name the failure, however deeply other errors wrap it. */

import { endingOf, someCause, wrappedBy } from "./cancellation/cancel-errors.ts";
import { attempt } from "./platform/host.ts";

/** The text of a thrown value, which can be anything, even an object that has no text. */
export function textOf(thrown: unknown): string {
  try {
    return thrown instanceof Error ? `${thrown.name}: ${thrown.message}` : String(thrown);
  } catch {
    return "an object without a text";
  }
}

/** Like `textOf`, but shows the message of a plain object, which some libraries use as an error. */
export function messageOf(thrown: unknown): string {
  const text = textOf(thrown);
  const message = text === "[object Object]" && attempt(() => (thrown as Error).message);
  return typeof message === "string" ? message : text;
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

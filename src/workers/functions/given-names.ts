/**
 * Tells the names that a module gives its functions from those that a wrapper lends them.
 *
 * Suppose that a helper declares `function timed(...args) { return fn(...args); }` for whatever
 * `fn` it is passed. That function has the same name and text for every job, so after a deploy it
 * may stand for another one. A name identifies a job only if the module spells it outside of such
 * helpers, as in `job(function resize() {})` or `job("resize", fn)`.
 */

import { type FoundSite, type Search, withoutComments } from "./variables.ts";

const WORD = /[\w$\x80-\xff]+/g;
/** The name before the brackets of a call. */
const CALLED = /(?<!\bfunction[\s*]+|[\w$])[\w$]+(?=\s*\(\))/g;

const wordsOf = (text: string): string[] => text.match(WORD) ?? [];

/** Reports whether the source shows a wrapper. */
export function hasWrapper({ sites }: Search): boolean {
  return sites.some(({ helper, wrapped }) => (helper ?? wrapped) !== undefined);
}

/** Returns the words that a module may have given its functions as names. */
export function givenNamesOf({ sites, outerCode }: Search): string[] {
  const lent = new Set(sites.flatMap(lentBy));
  const spelt = wordsOf([outerCode, ...sites.map(({ code }) => code)].join(" "));
  return [...new Set(spelt)].filter((word) => !lent.has(word));
}

/** Returns the words after which a wrapper at this site may be named. */
function lentBy({ helper, code }: FoundSite): string[] {
  return helper === undefined ? (code.match(CALLED) ?? []) : wordsOf(withoutComments(helper));
}

/** A source is read with a character for each byte. */
const asInSource = (name: string): string => String.fromCharCode(...new TextEncoder().encode(name));

/** Reports whether `name`, or a word of it, is among `givenNames`. */
export function isGiven(name: string, givenNames: readonly string[] | undefined): boolean {
  return (
    givenNames === undefined || wordsOf(asInSource(name)).some((word) => givenNames.includes(word))
  );
}

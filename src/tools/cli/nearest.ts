/**
 * Finds the name that a user probably meant to type. The build bundles leven into this file, together with anything
 * else that the file imports.
 */

import leven from "leven";

/** Returns the known name that is nearest to `typed`, or undefined if none is near. The first one wins a tie. */
export function nearest(typed: string, known: readonly string[]): string | undefined {
  const word = normalize(typed);
  if (word === "") return undefined;
  const within = (edits: number): string | undefined =>
    // Any short word is only a few edits away from any other.
    edits * 2 <= word.length
      ? known.find((name) => leven(word, normalize(name)) <= edits)
      : undefined;
  // A path is not a long form of its first part, as "python" is of "py".
  const isLongForm = (name: string): boolean =>
    !word.includes("/") && word.startsWith(normalize(name));
  const byPrefix = known.find((name) => normalize(name).startsWith(word)) ?? known.find(isLongForm);
  return within(0) ?? within(1) ?? byPrefix ?? within(2);
}

function normalize(name: string): string {
  return name.toLowerCase().replace(/[-_\s]/g, "");
}

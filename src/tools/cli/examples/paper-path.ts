/**
 * The path through the student's paper. It is the first chapter of `chapters.json`, and each README names
 * the section that it mirrors.
 */

import type { Example, LanguageName, Program } from "./catalogue.ts";

/** The label of a program that mirrors a listing of the paper. */
export const LISTING_LABEL = "Kiederle's listing";

/** The language of each listing, by the name of its example. */
const LISTINGS: ReadonlyMap<string, LanguageName> = new Map([
  ["goroutine", "go"],
  ["operation-done", "go"],
  ["server-thread", "py"],
]);

/** Returns the program that mirrors a listing of the paper, if the example has one. */
export function listingOf({ name, programs }: Example): Program | undefined {
  return programs.find(({ language }) => language.name === LISTINGS.get(name));
}

/** The example with which the README introduces the two styles. */
const INTRODUCTION = "operation-done";

/** Returns the listing that an example shows first, beside its port. Without one, it opens on the two styles. */
export function openingListingOf(example: Example): Program | undefined {
  return example.name === INTRODUCTION ? undefined : listingOf(example);
}

/** Returns the programs in reading order: in an example with a listing, Go and Python precede their ports. */
export function inReadingOrder(example: Example): readonly Program[] {
  if (listingOf(example) === undefined) return example.programs;
  const order: readonly LanguageName[] = ["go", "ts", "py", "threads"];
  return order.flatMap((name) => example.programs.filter(({ language }) => language.name === name));
}

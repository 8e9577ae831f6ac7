/**
 * The format of the search index, which the build writes and the search page reads.
 *
 * The site must also work when it is opened from disk, where a page may load scripts but may not fetch data. Each part of the
 * index is therefore a script, which adds its entries to a global array.
 */

/** One search result: a section of a page, an export of the API, or a declaration in a source file. */
export interface Entry {
  /** The address, from the root of the site. */
  readonly href: string;
  readonly title: string;
  /** The page or module that it belongs to. */
  readonly parent: string;
  readonly area: Area;
  readonly text: string;
  /** Other words for its subject, which count like those of the title. */
  readonly keywords?: string;
  /** Whole queries that it answers best, with their words in any order. */
  readonly names?: readonly string[];
}

export const AREAS = ["Guides", "Examples", "Paper", "API", "Source"] as const;

export type Area = (typeof AREAS)[number];

/** The parts of the index. typedoc writes that of the API, so a site built with `--no-api` lacks it. */
export const INDEX_FILES = { pages: "assets/search-index.js", api: "api/search-index.js" } as const;

/** The name of the global array. */
export const ENTRIES = "searchEntries";

/** Returns the script that adds `entries` to the index. It is ASCII, so that the encoding of the page does not matter. */
export function indexScript(entries: readonly Entry[]): string {
  const json = JSON.stringify(entries).replace(
    /[^ -~]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  return `(globalThis.${ENTRIES} ??= []).push(...${json});\n`;
}

/**
 * The style sheets of each kind of page.
 *
 * Invariant: a page loads only the shared sheets and those of its kind, so a rule for one kind cannot reach another.
 */

import { join } from "node:path";
import { joinSheets, reportSheet, styleSheet, wholeStyle } from "../../bench/report/style.ts";

/** The class of a page's `body`, and the name of its sheet in `assets`. */
export type PageKind =
  | "api"
  | "contents"
  | "example"
  | "front"
  | "guide"
  | "live"
  | "paper"
  | "playground"
  | "search"
  | "source";

function sheet(name: string): string {
  return join(import.meta.dirname, "..", "style", `${name}.css`);
}

const SHARED = ["shared", "outline", "search-box"].map(sheet);

const SHEETS: Readonly<Record<PageKind, readonly string[]>> = {
  api: [sheet("api")],
  contents: [sheet("contents"), reportSheet("tables")],
  example: [sheet("examples"), reportSheet("tables"), sheet("timeline")],
  front: [sheet("front")],
  guide: [sheet("guides"), reportSheet("charts"), reportSheet("tables")],
  live: [sheet("clusters"), sheet("live")],
  paper: [sheet("clusters"), reportSheet("paper"), reportSheet("charts"), reportSheet("tables")],
  playground: [sheet("playground"), reportSheet("tables"), sheet("timeline")],
  search: [sheet("search")],
  source: [sheet("source")],
};

/** Returns the site's style sheets by their names in `assets`. */
export async function styleFiles(): Promise<ReadonlyMap<string, string>> {
  const files = new Map([["style.css", await styleSheet(SHARED)]]);
  for (const [kind, paths] of Object.entries(SHEETS))
    files.set(`${kind}.css`, await joinSheets(paths));
  return files;
}

/** Returns the style, with its fonts, of a page that must be a single file. */
export function inlinedStyle(kind: PageKind): Promise<string> {
  return wholeStyle([...SHARED, ...SHEETS[kind]]);
}

/**
 * A doc comment refers to sections of the manual in plain text, since an editor's hover cannot follow a relative link:
 * `see "Values" and "Reloading" in docs/api-parallel.md`. The reference pages and the site turn that into links.
 */

import { anchorOf } from "../../bench/report/document/document.ts";

const REFERENCE = /((?:"[^"]+"(?:,|\s+and)\s+)*"[^"]+")\s+in\s+docs\/([\w-]+)\.md/g;

/** `urlOf` gets the name of a page in `docs`, without the extension. */
export function withSectionLinks(text: string, urlOf: (page: string) => string): string {
  return text.replace(REFERENCE, (_, titles: string, page: string) =>
    titles.replace(
      /"([^"]+)"/g,
      (_, title: string) => `[${title}](${urlOf(page)}#${anchorOf(title)})`,
    ),
  );
}

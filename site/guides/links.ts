/** Links between the files of the repository, as links between the pages of the site. */

import { dirname, join } from "node:path/posix";
import { VARIANTS } from "../examples/variants.ts";
import { sourcePages } from "../raft/sources.ts";

/** Returns the address for the link `href` of the document `from`, or undefined if its target has no page. */
export type Links = (from: string, href: string) => string | undefined;

/** The pages by the paths of the repository. The first match counts. */
const PAGES: readonly (readonly [path: RegExp, page: string])[] = [
  [/^docs\/paper\.md$/, "paper.html"],
  [/^docs\/(?:extras\/)?([\w-]+)\.md$/, "guides/$1.html"],
  [/^bench\/README\.md$/, "guides/benchmark-method.html"],
  [/^CHANGELOG\.md$/, "guides/changelog.html"],
  [/^examples(\/README\.md)?$/, "examples/index.html"],
  [/^examples\/(\d\d-[\w-]+)(\/.*)?$/, "examples/$1.html"],
  [/^src\/raft(\/(README\.md|csp|threads))?$/, "raft/index.html"],
];

/** The addresses are for pages that are one folder below the root of the site. */
export function siteLinks(root: string): Links {
  const sources = sourcePages(root);
  return (from, href) => {
    const [target = "", anchor] = href.split("#");
    const path = join(dirname(from), target).replace(/\/$/, "");
    const source =
      sources.find(({ paths }) => paths.includes(path)) ??
      VARIANTS.find((variant) => variant.path === path);
    if (source !== undefined) return `../${source.file}`;
    const match = PAGES.find(([pattern]) => pattern.test(path));
    if (match === undefined) return undefined;
    // Only documents have the same anchors on the site.
    const keepsAnchor =
      anchor !== undefined && path.endsWith(".md") && !path.startsWith("examples");
    return `../${path.replace(...match)}${keepsAnchor ? `#${anchor}` : ""}`;
  };
}

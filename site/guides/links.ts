/** Links between the files of the repository, as links between the pages of the site. */

import { dirname, join } from "node:path/posix";
import { LINKED_PROGRAMS } from "../examples/linked-programs.ts";
import { VARIANTS } from "../examples/variants.ts";
import { addressOf, sourcePages } from "../raft/sources.ts";
import { TARBALL } from "./installing.ts";

/** Returns the address for the link `href` of the document `from`, or undefined to show it as plain text. */
export type Links = (from: string, href: string) => string | undefined;

/** The links of the site itself, which drops none: it throws if a target has no page. */
export type SiteLinks = (from: string, href: string) => string;

/** The pages by the paths of the repository. The first match counts. */
const PAGES: readonly (readonly [path: RegExp, page: string])[] = [
  [/^docs\/paper\.md$/, "paper.html"],
  [/^docs\/(?:extras\/)?([\w-]+)\.md$/, "guides/$1.html"],
  [/^bench\/README\.md$/, "guides/benchmark-method.html"],
  [/^CHANGELOG\.md$/, "guides/changelog.html"],
  [/^examples(\/README\.md)?$/, "examples/index.html"],
  [/^examples\/(\d\d-[\w-]+)(\/.*)?$/, "examples/$1.html"],
  [/^src\/raft(\/README\.md)?$/, "raft/index.html"],
];

/** The addresses are for pages that are one folder below the root of the site. */
export function siteLinks(root: string): SiteLinks {
  const sources = sourcePages(root);
  return (from, href) => {
    const [target = "", anchor] = href.split("#");
    const path = join(dirname(from), target).replace(/\/$/, "");
    if (path === TARBALL) return `../${TARBALL}`;
    // A source has anchors for its declarations, but not for its lines.
    const source = addressOf(sources, path, anchor?.replace(/^L\d.*/, ""));
    if (source !== undefined) return source;
    const program = [...VARIANTS, ...LINKED_PROGRAMS].find((each) => each.path === path);
    if (program !== undefined) return `../${program.file}`;
    const match = PAGES.find(([pattern]) => pattern.test(path));
    if (match === undefined) {
      throw new Error(
        `${from} links to ${href}, which has no page on the site: link to something else, or give it one in site/guides/links.ts`,
      );
    }
    // Only documents have the same anchors on the site.
    const keepsAnchor =
      anchor !== undefined && path.endsWith(".md") && !path.startsWith("examples");
    return `../${path.replace(...match)}${keepsAnchor ? `#${anchor}` : ""}`;
  };
}

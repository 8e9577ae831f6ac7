/** The paper as a page of the site, and as a standalone HTML file. */

import type { Document } from "../../bench/report/document/document.ts";
import { toHtml } from "../../bench/report/document/html.ts";
import type { Links } from "../guides/links.ts";
import { layout, type Page } from "../layout/layout.ts";
import { PAPER_SOURCE } from "./paper.ts";

/** A link to a file of the repository leads to its page, or becomes plain text if it has none. */
export function paperPage(paper: Document, links: Links): Page {
  return {
    file: "paper.html",
    title: paper.title,
    description:
      "One Raft cluster in Go, Python and TypeScript, with goroutines and with threads, compared in length, complexity and speed.",
    kind: "paper",
    hasOutline: true,
    scripts: ["clusters.js"],
    body: toHtml(paper).replace(
      /<a href="(\.\.\/[^"]*)">(.*?)<\/a>/g,
      (_, href: string, text: string) => {
        // The paper is at the root of the site, one folder above the other pages.
        const target = links(PAPER_SOURCE, href)?.replace("../", "");
        return target === undefined ? text : `<a href="${target}">${text}</a>`;
      },
    ),
  };
}

/** The paper in one file, with its style and script inlined. It links to no page of the site but the examples. */
export function standalonePaper(paper: Document, style: string, script: string): string {
  const examples: Links = (_, href) =>
    href.startsWith("../../examples/") ? `${href.replace("../", "")}.html` : undefined;
  return layout({ ...paperPage(paper, examples), inlined: { style, script } }).replace(
    /<a href="(?:clusters|raft\/)[^"]*">(.*?)<\/a>/g,
    "$1",
  );
}

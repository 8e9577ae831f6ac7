/** The paper as a page of the site, and as a standalone HTML file. */

import type { Document } from "../document/document.ts";
import { toHtml } from "../document/html.ts";
import { layout, type Page } from "../layout/layout.ts";

export function paperPage(paper: Document): Page {
  return {
    file: "paper.html",
    title: paper.title,
    description:
      "One Raft cluster in Go, Python and TypeScript, with goroutines and with threads, compared in length, complexity and speed.",
    kind: "paper live",
    hasOutline: true,
    scripts: ["clusters.js"],
    body: toHtml(paper),
  };
}

/** The paper in one file, with its style and script inlined. It links to no page of the site but the examples. */
export function standalonePaper(paper: Document, style: string, script: string): string {
  return layout({ ...paperPage(paper), scripts: [], inlined: { style, script } }).replace(
    /<a href="(?:clusters|raft\/)[^"]*">(.*?)<\/a>/g,
    "$1",
  );
}

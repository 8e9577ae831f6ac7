/** The frame of an HTML page, which the page of a run and the pages of the site share. */

import { Marked } from "marked";
import { escapeHtml } from "../../../src/tools/escape.ts";

export interface Frame {
  /** The title without the project's name. Only the site's front page has none after it. */
  readonly title: string;
  readonly isFrontPage?: boolean;
  /** For search engines and link previews. */
  readonly description: string;
  /** The HTML for styles and scripts in `head`. */
  readonly assets: string;
  /** Classes of `body`. */
  readonly kind: string;
  /** The HTML before, inside and after `main`. */
  readonly before?: string;
  readonly body: string;
  readonly after?: string;
}

export function framed(frame: Frame): string {
  const { title, description, assets, kind, before = "", body, after = "" } = frame;
  const heading = frame.isFrontPage ? title : `${title} · goroutine-kit`;
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(heading)}</title>
<meta name="description" content="${escapeHtml(description)}">
<meta name="color-scheme" content="light dark">
${assets}
</head>
<body class="${kind}">
${before}
<main id="main-content">
${body}
</main>
${after}
</body>
</html>
`;
}

/** The assets of a page that must be a single file. */
export function inlinedAssets(style: string): string {
  return `<link rel="icon" href="data:,">\n<style>${style}</style>`;
}

const marked = new Marked({ gfm: true, renderer: { html: ({ text }) => escapeHtml(text) } });

/** Renders inline Markdown (code, emphasis, links) as HTML; raw HTML in it is escaped. Keeps "95 %" on one line. */
export function inline(text: string): string {
  return marked.parseInline(text.replace(/(\d) %/g, "$1\u00a0%"), { async: false });
}

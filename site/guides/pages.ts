/** The guides: the documents of the folder `docs` as pages of the site. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { Marked } from "marked";
import { readText } from "../../src/tools/root.ts";
import { anchorOf, type Language } from "../document/document.ts";
import { highlighted } from "../document/highlight.ts";
import { escapeHtml, inline, type Page } from "../layout/layout.ts";

/** Languages by the info string of a code fence; any other is text. */
const LANGUAGES: Readonly<Record<string, Language>> = {
  ts: "typescript",
  js: "typescript",
  go: "go",
  py: "python",
  python: "python",
};

/** The order of the guides; others follow at the end. */
const ORDER: readonly string[] = [
  "tutorial",
  "api",
  "from-promises",
  "go-to-typescript",
  "python-to-typescript",
  "cancellation",
  "services",
  "common-mistakes",
  "generators",
  "pipelines",
  "adapters",
  "testing-with-seeds",
  "observing",
  "worker-threads",
  "bundlers",
  "where-it-works",
  "raft",
  "raft-http",
  "raft-operations",
  "raft-paper",
  "nats",
  "commands",
  "benchmarks",
  "code-metrics",
  "how-it-works",
  "design",
];

interface Guide {
  readonly name: string;
  readonly title: string;
  /** The first paragraph, as a line of Markdown. */
  readonly opening: string;
  readonly text: string;
}

export function guidePages(root: string): Page[] {
  const home = join(root, "docs");
  const guides = readdirSync(home)
    .filter((name) => name.endsWith(".md"))
    .map((name) => guideOf(name.replace(/\.md$/, ""), readText(join(home, name))))
    .sort((a, b) => placeOf(a) - placeOf(b));
  return [contentsOf(guides), ...guides.map(pageOf)];
}

function placeOf({ name }: Guide): number {
  const place = ORDER.indexOf(name);
  return place === -1 ? ORDER.length : place;
}

function guideOf(name: string, text: string): Guide {
  const [heading = "", opening = ""] = text
    .split(/\n{2,}/)
    .map((part) => part.replaceAll("\n", " "));
  // A last sentence with a colon introduces what follows.
  const whole = opening.replace(/(?<=\.) [^.]*:$/, "");
  return { name, title: heading.replace(/^# /, ""), opening: whole, text };
}

function contentsOf(guides: readonly Guide[]): Page {
  const items = guides.map(
    ({ name, title, opening }) =>
      `<li><a href="${name}.html"><b>${inline(title)}</b><span>${inline(withoutLinks(opening))}</span></a></li>`,
  );
  return {
    file: "guides/index.html",
    title: "Guides",
    description:
      "Guides to goroutine-kit for users of promises, Go and Python: how to use it, and how it works.",
    kind: "contents",
    body: `<div class="intro"><h1>Guides</h1></div>\n<ol>${items.join("\n")}</ol>`,
  };
}

function withoutLinks(markdown: string): string {
  return markdown.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1");
}

/** The text without links, code marks and emphasis. */
function plain(markdown: string): string {
  return withoutLinks(markdown).replace(/[`*]/g, "");
}

function pageOf({ name, title, opening, text }: Guide): Page {
  return {
    file: `guides/${name}.html`,
    title,
    description: plain(opening),
    kind: "guide",
    // An empty corner is no heading. A wide table must be scrollable by keyboard.
    body: markdown
      .parse(text, { async: false })
      .replaceAll("<th></th>", "<td></td>")
      .replaceAll("<table>", '<table tabindex="0">'),
  };
}

const markdown = new Marked({
  gfm: true,
  renderer: {
    heading({ depth, text }) {
      return `<h${depth} id="${anchorOf(text)}">${inline(text)}</h${depth}>\n`;
    },
    code({ text, lang = "" }) {
      return `<pre tabindex="0"><code>${highlighted(text, LANGUAGES[lang.replace(/ .*/, "")] ?? "text")}</code></pre>\n`;
    },
    link({ href, tokens }) {
      const text = this.parser.parseInline(tokens);
      if (/^(https?:|#)/.test(href)) return `<a href="${escapeHtml(href)}">${text}</a>`;
      // Other guides are pages of the site; source files are not.
      const neighbour = /^([\w-]+)\.md(#.*)?$/.exec(href);
      return neighbour === null
        ? text
        : `<a href="${neighbour[1]}.html${neighbour[2] ?? ""}">${text}</a>`;
    },
    html: ({ text }) => escapeHtml(text),
  },
});

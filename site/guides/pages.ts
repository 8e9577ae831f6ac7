/** The guides: the documents of the folder `docs` as pages of the site. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { readText } from "../../src/tools/root.ts";
import { inline, type Page } from "../layout/layout.ts";
import type { Links } from "./links.ts";
import { renderMarkdown } from "./markdown.ts";

/** The guides by group, in order. Others follow at the end. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  Learn: [
    "tutorial",
    "from-promises",
    "go-to-typescript",
    "python-to-typescript",
    "common-mistakes",
  ],
  Use: [
    "api",
    "cancellation",
    "services",
    "pipelines",
    "streaming-client",
    "generators",
    "adapters",
    "testing-with-seeds",
    "observing",
    "worker-threads",
    "bundlers",
    "where-it-works",
    "commands",
  ],
  "Raft and NATS": ["raft", "raft-paper", "raft-http", "raft-operations", "nats"],
  Inside: ["benchmarks", "code-metrics", "how-it-works", "design"],
};

const ORDER = Object.values(GROUPS).flat();

interface Guide {
  readonly name: string;
  readonly title: string;
  /** The first paragraph, as a line of Markdown. */
  readonly opening: string;
  readonly text: string;
}

export function guidePages(root: string, links: Links): Page[] {
  const home = join(root, "docs");
  const guides = readdirSync(home)
    .filter((name) => name.endsWith(".md") && name !== "paper.md") // the paper has a page of its own
    .map((name) => guideOf(name.replace(/\.md$/, ""), readText(join(home, name))))
    .sort((a, b) => placeOf(a) - placeOf(b));
  return [contentsOf(guides), ...guides.map((guide) => pageOf(guide, links))];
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

function groupOf({ name }: Guide): string {
  return Object.keys(GROUPS).find((group) => GROUPS[group]?.includes(name)) ?? "More";
}

function contentsOf(guides: readonly Guide[]): Page {
  const itemOf = ({ name, title, opening }: Guide) =>
    `<li><a href="${name}.html"><b>${inline(title)}</b><span>${inline(withoutLinks(opening))}</span></a></li>`;
  const sections = [...new Set(guides.map(groupOf))].map((group) => {
    const items = guides.filter((guide) => groupOf(guide) === group).map(itemOf);
    return `<section><h2>${group}</h2><ol>${items.join("\n")}</ol></section>`;
  });
  return {
    file: "guides/index.html",
    title: "Guides",
    description:
      "Guides to goroutine-kit for users of promises, Go and Python: how to use it, and how it works.",
    kind: "contents",
    body: `<div class="intro"><h1>Guides</h1></div>\n${sections.join("\n")}`,
  };
}

function withoutLinks(markdown: string): string {
  return markdown.replace(/\[([^\]]*)\]\([^)]*\)/g, "$1");
}

/** The text without links, code marks and emphasis. */
function plain(markdown: string): string {
  return withoutLinks(markdown).replace(/[`*]/g, "");
}

function pageOf({ name, title, opening, text }: Guide, links: Links): Page {
  const file = `guides/${name}.html`;
  const body = renderMarkdown(text, (href) => links(`docs/${name}.md`, href));
  return { file, title, description: plain(opening), kind: "guide", body };
}

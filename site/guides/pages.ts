/** The guides: the documents of `docs` and `docs/extras`, the benchmark method and the changelog, as pages of the site. */

import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import type { Chart } from "../../bench/report/charts/draw.ts";
import { withoutLinks } from "../../src/tools/cli/examples/catalogue.ts";
import { readText } from "../../src/tools/root.ts";
import { REFERENCE_PAGES } from "../api/pages.ts";
import { inline, type Page } from "../layout/layout.ts";
import { type Neighbour, pager } from "../layout/pager.ts";
import { repositoryAddress } from "../layout/repository.ts";
import { tutorialListings } from "../playground/programs.ts";
import { forVisitors } from "./installing.ts";
import type { SiteLinks } from "./links.ts";
import { renderMarkdown } from "./markdown.ts";

/** The guides by group, in order. Others follow at the end. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  "First steps": [
    "tutorial",
    "from-promises",
    "go-to-typescript",
    "python-to-typescript",
    "common-mistakes",
  ],
  "In your programs": [
    "cancellation",
    "services",
    "pipelines",
    "generators",
    "adapters",
    "testing-with-seeds",
    "observing",
    "worker-threads",
    "bundling",
  ],
  API: REFERENCE_PAGES.map(({ name }) => name),
  Raft: ["raft", "raft-reference", "raft-exercises", "raft-checker"],
  Benchmarks: [
    "results",
    "results-other-rafts",
    "results-languages",
    "results-library",
    "benchmarks",
    "benchmark-reference",
    "benchmark-method",
  ],
  Reference: ["commands", "where-it-works", "how-it-works", "changelog", "upgrading"],
  Extras: ["store", "store-http", "store-operations", "nats"],
};

/** The documents outside `docs`, with the names of their pages. */
const OTHERS: Readonly<Record<string, string>> = {
  "bench/README.md": "benchmark-method",
  "CHANGELOG.md": "changelog",
};

const ORDER = Object.values(GROUPS).flat();

interface Guide {
  /** The path of its document in the repository. */
  readonly path: string;
  readonly name: string;
  readonly title: string;
  /** The first sentence, as a line of Markdown. */
  readonly opening: string;
  readonly text: string;
}

export function guidePages(root: string, links: SiteLinks, charts: readonly Chart[] = []): Page[] {
  const guides = ["docs", "docs/extras"]
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) => readdirSync(join(root, folder)).map((name) => `${folder}/${name}`))
    .filter((path) => !path.includes("/.")) // such as the "._" files of macOS
    .filter((path) => path.endsWith(".md") && path !== "docs/paper.md") // the paper has a page of its own
    .concat(Object.keys(OTHERS).filter((path) => existsSync(join(root, path))))
    .map((path) => guideOf(path, forVisitors(readText(join(root, path)), repositoryAddress())))
    .sort((a, b) => placeOf(a) - placeOf(b));
  const programs = tutorialListings(
    (path) => guides.find((guide) => guide.path === path)?.text ?? "",
  );
  const render = ({ path, text }: Guide): string =>
    renderMarkdown(text, (href) => links(path, href), programs, charts);
  return [contentsOf(guides), ...guides.map((guide) => pageOf(guide, guides, render(guide)))];
}

function placeOf({ name }: Guide): number {
  const place = ORDER.indexOf(name);
  return place === -1 ? ORDER.length : place;
}

function guideOf(path: string, text: string): Guide {
  const name = OTHERS[path] ?? basename(path, ".md");
  const [heading = "", opening = ""] = text
    .split(/\n{2,}/)
    .map((part) => part.replaceAll("\n", " "));
  const [sentence = ""] = opening.split(/(?<=\.) /);
  return { path, name, title: heading.replace(/^# /, ""), opening: sentence, text };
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

function sidebarOf(current: Guide, guides: readonly Guide[]): string {
  const items = guides.map((guide, i) => {
    const previous = guides[i - 1];
    const isFirst = previous === undefined || groupOf(previous) !== groupOf(guide);
    const link = `<a href="${guide.name}.html"${guide === current ? ' aria-current="page"' : ""}>${inline(guide.title)}</a>`;
    return isFirst ? `<b>${groupOf(guide)}</b>${link}` : link;
  });
  return `<nav class="guides" aria-label="Guides">${items.join("")}</nav>`;
}

function neighbourOf(guide: Guide | undefined): Neighbour | undefined {
  return guide && { href: `${guide.name}.html`, title: guide.title };
}

/** The text without links, code marks and emphasis. */
function plain(markdown: string): string {
  return withoutLinks(markdown).replace(/[`*]/g, "");
}

function pageOf(guide: Guide, guides: readonly Guide[], body: string): Page {
  const { name, title, opening } = guide;
  const at = guides.indexOf(guide);
  return {
    file: `guides/${name}.html`,
    title,
    description: plain(opening),
    kind: "guide",
    hasOutline: true,
    sidebar: sidebarOf(guide, guides),
    scripts: ["guides.js"],
    body:
      body +
      pager("Previous and next guide", neighbourOf(guides[at - 1]), neighbourOf(guides[at + 1])),
  };
}

/** The guides: the documents of `docs` and `docs/extras`, and the benchmark method, as pages of the site. */

import { existsSync, readdirSync } from "node:fs";
import { basename, join } from "node:path";
import { readText } from "../../src/tools/root.ts";
import { inline, type Page } from "../layout/layout.ts";
import { type ReadyProgram, tutorialPrograms } from "../playground/programs.ts";
import type { Links } from "./links.ts";
import { renderMarkdown } from "./markdown.ts";

/** The guides by group, in order. Others follow at the end. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  "Core: first steps": [
    "tutorial",
    "from-promises",
    "go-to-typescript",
    "python-to-typescript",
    "common-mistakes",
  ],
  "Core: in your programs": [
    "api",
    "cancellation",
    "services",
    "pipelines",
    "generators",
    "adapters",
    "testing-with-seeds",
    "observing",
    "worker-threads",
    "where-it-works",
    "commands",
  ],
  "Core: the two Rafts": ["raft", "raft-exercises", "raft-checker", "raft-paper"],
  "Core: benchmarks": ["benchmarks", "results", "benchmark-reference", "benchmark-method"],
  "Core: inside": ["how-it-works"],
  Extras: ["store", "store-http", "store-operations", "nats", "code-metrics"],
};

const BENCHMARK_METHOD = "bench/README.md";

const ORDER = Object.values(GROUPS).flat();

interface Guide {
  /** The path of its document in the repository. */
  readonly path: string;
  readonly name: string;
  readonly title: string;
  /** The first paragraph, as a line of Markdown. */
  readonly opening: string;
  readonly text: string;
}

export function guidePages(root: string, links: Links): Page[] {
  const guides = ["docs", "docs/extras"]
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) => readdirSync(join(root, folder)).map((name) => `${folder}/${name}`))
    .filter((path) => path.endsWith(".md") && path !== "docs/paper.md") // the paper has a page of its own
    .concat(existsSync(join(root, BENCHMARK_METHOD)) ? BENCHMARK_METHOD : [])
    .map((path) => guideOf(path, readText(join(root, path))))
    .sort((a, b) => placeOf(a) - placeOf(b));
  const programs = tutorialPrograms(
    (path) => guides.find((guide) => guide.path === path)?.text ?? "",
  );
  return [contentsOf(guides), ...guides.map((guide) => pageOf(guide, links, programs))];
}

function placeOf({ name }: Guide): number {
  const place = ORDER.indexOf(name);
  return place === -1 ? ORDER.length : place;
}

function guideOf(path: string, text: string): Guide {
  const name = path === BENCHMARK_METHOD ? "benchmark-method" : basename(path, ".md");
  const [heading = "", opening = ""] = text
    .split(/\n{2,}/)
    .map((part) => part.replaceAll("\n", " "));
  // A last sentence with a colon introduces what follows.
  const whole = opening.replace(/(?<=\.) [^.]*:$/, "");
  return { path, name, title: heading.replace(/^# /, ""), opening: whole, text };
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

function pageOf(
  { path, name, title, opening, text }: Guide,
  links: Links,
  programs: readonly ReadyProgram[],
): Page {
  const file = `guides/${name}.html`;
  const body = renderMarkdown(text, (href) => links(path, href), programs);
  return {
    file,
    title,
    description: plain(opening),
    kind: "guide",
    hasOutline: true,
    scripts: ["guides.js"],
    body,
  };
}

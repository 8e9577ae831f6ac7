/**
 * The layout of all pages: head, navigation, footer and scripts.
 *
 * Invariant: every link is relative, so the site works in any folder of any server and from a file.
 */

import { framed, inline, inlinedAssets } from "../../bench/report/document/page.ts";
import manifest from "../../package.json" with { type: "json" };
import { escapeHtml } from "../../src/tools/escape.ts";
import { repositoryAddress } from "./repository.ts";
import type { PageKind } from "./sheets.ts";

export { escapeHtml, inline };

export interface Page {
  /** The path within the site, for example `examples/01-goroutine.html`. */
  readonly file: string;
  readonly title: string;
  /** For search engines and link previews. */
  readonly description: string;
  /** The HTML inside `main`. */
  readonly body: string;
  /** The scripts of this page, by file name in `assets`. */
  readonly scripts?: readonly string[];
  /** The style and script of a page that must be a single file. */
  readonly inlined?: { readonly style: string; readonly script: string };
  /** Whether wide screens show its headings in a sidebar. */
  readonly hasOutline?: boolean;
  /** The HTML of a second sidebar, with links to related pages. */
  readonly sidebar?: string;
  readonly kind: PageKind;
}

export const TUTORIAL_PAGE = "guides/tutorial.html";

const SECTIONS = [
  { file: TUTORIAL_PAGE, title: "Tutorial" },
  { file: "guides/index.html", title: "Guides" },
  { file: "api/index.html", title: "API" },
  { file: "examples/index.html", title: "Examples" },
  { file: "playground.html", title: "Playground" },
  { file: "paper.html", title: "Paper" },
  { file: "guides/results.html", title: "Benchmarks" },
  { file: "clusters.html", title: "Live Raft" },
  { file: "raft/index.html", title: "Raft source" },
] as const;

export const SEARCH_PAGE = "search.html";

const MAX_OUTLINE = 30;

/** Fonts to preload. */
const FONTS = ["sans", "serif", "code"];

export function layout(page: Page): string {
  const { file, title, description, body, inlined, kind, sidebar = "" } = page;
  const header = inlined === undefined ? siteHeader(file) : "";
  return framed({
    title,
    isFrontPage: file === "index.html",
    description,
    assets: inlined === undefined ? linkedAssets(page) : inlinedAssets(inlined.style),
    kind,
    before: `${header}\n${sidebar}${page.hasOutline ? outlineOf(body) : ""}`,
    body,
    after: inlined
      ? `<script>${inlined.script.replaceAll("</script", "<\\/script")}</script>`
      : siteFooter(file),
  });
}

/** Links to the sections of a page, and to its subsections if they fit on a screen. */
function outlineOf(body: string): string {
  const all = [...body.matchAll(/<h([23]) id="([^"]+)">(.*?)<\/h\1>/g)];
  const shown = all.length > MAX_OUTLINE ? all.filter(([, level]) => level === "2") : all;
  if (shown.length < 2) return "";
  const links = shown.map(
    ([, level, id, title = ""]) =>
      `<a class="level-${level}" href="#${id}">${title.replace(/<[^>]*>/g, "")}</a>`,
  );
  return `<nav class="outline" aria-label="On this page"><b>On this page</b>${links.join("")}</nav>`;
}

function up(file: string): string {
  return "../".repeat(file.split("/").length - 1);
}

function linkedAssets({ file, kind, scripts = [] }: Page): string {
  const own = scripts.map((script) => `<script src="${up(file)}assets/${script}" defer></script>`);
  return [siteAssets(file, kind), ...own].join("\n");
}

/** Links to the icon, the fonts, the style sheets and the script of the search box, for the head of the page `file`. */
export function siteAssets(file: string, kind: PageKind): string {
  const assets = `${up(file)}assets/`;
  return [
    `<link rel="icon" href="${assets}icon.svg">`,
    ...FONTS.map(
      (font) =>
        `<link rel="preload" href="${assets}${font}.woff2" as="font" type="font/woff2" crossorigin>`,
    ),
    `<link rel="stylesheet" href="${assets}style.css">`,
    `<link rel="stylesheet" href="${assets}${kind}.css">`,
    `<script src="${assets}search-box.js" defer></script>`,
  ].join("\n");
}

/** The navigation of the page `file`. */
export function siteHeader(file: string): string {
  const links = SECTIONS.map(({ file: target, title }) => {
    const isHere = sectionOf(file) === sectionOf(target);
    return `<a href="${up(file)}${target}"${isHere ? ' aria-current="page"' : ""}>${title}</a>`;
  });
  const search = `<form role="search" action="${up(file)}${SEARCH_PAGE}"><input type="search" name="q" aria-label="Search the site" placeholder="Search" autocomplete="off" autocapitalize="off"></form>`;
  return `<a class="skip" href="#main-content">Skip to content</a>
<header class="site">
<a class="home" href="${up(file)}index.html">goroutine-kit</a>
<nav aria-label="Site">${links.join("")}</nav>
${file === SEARCH_PAGE ? "" : search}
</header>`;
}

/** The footer of the page `file`. */
export function siteFooter(file: string): string {
  const { name, version, license } = manifest;
  const repository = repositoryAddress();
  const parts = [
    `${name} ${version}`,
    `${license} licence`,
    `<a href="${up(file)}guides/changelog.html">Changelog</a>`,
    `<a href="${up(file)}guides/where-it-works.html#installing">Install</a>`,
    ...(repository === undefined ? [] : [`<a href="${repository}">Repository</a>`]),
  ];
  return `<footer class="site">${parts.join(" · ")}</footer>`;
}

/** A section is a page, or a folder with all its pages. Some pages in `guides` belong to other sections. */
function sectionOf(file: string): string {
  if (file === TUTORIAL_PAGE) return file;
  if (file.startsWith("guides/api")) return "api";
  if (/^guides\/(benchmark|results)/.test(file)) return "benchmarks";
  return file.replace(/\/.*/, "");
}

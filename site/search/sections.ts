/** Splits the pages of the site at their headings, so that a search result can lead to the right place. */

import { parseHTML } from "linkedom";
import { type Page, siteFooter, siteHeader } from "../layout/layout.ts";
import type { Area, Entry } from "./entry.ts";

/** Navigation, drawings, and the Go and Python that repeat an example's TypeScript. */
const NOT_SEARCHED =
  "nav, svg, noscript, .chapter, .choice, .key, .heads, .intros, .actions, .run, #clusters, .row > pre.go, .row > pre.py";

/** Words that readers search for, by the section that answers them under another name. */
const KEYWORDS: Readonly<Record<string, string>> = {
  "guides/tutorial.html#1-start-a-goroutine": "spawn goroutines go",
  "guides/tutorial.html#4-add-a-buffer": "buffered unbuffered channel",
  "guides/tutorial.html#7-wait-for-goroutines-with-a-waitgroup": "sync",
  "guides/tutorial.html#9-protect-shared-state-with-a-mutex": "sync",
  "guides/tutorial.html#12-collect-errors-with-an-errgroup": "error exception handling",
  "guides/cancellation.html#looping-over-a-channel": "range for await",
  "guides/go-to-typescript.html#equivalents": "range sync Mutex",
  "guides/where-it-works.html": "install",
  "guides/raft.html": "start set up cluster",
  "guides/results.html": "faster slower speed performance goroutines threads channels locks",
};

/** Queries whose words occur on too many pages to lead anywhere, by the section that answers them. */
const NAMES: Readonly<Record<string, readonly string[]>> = {
  "guides/tutorial.html": [
    "getting started",
    "get started",
    "quick start",
    "quickstart",
    "first steps",
    "hello world",
    "introduction",
  ],
  "guides/where-it-works.html#installing": ["download", "tarball", "git clone"],
  "guides/tutorial.html#1-start-a-goroutine": ["go"],
  "guides/results.html": ["goroutines vs threads", "channels vs locks"],
  "guides/cancellation.html#looping-over-a-channel": ["for range"],
  "guides/go-to-typescript.html#equivalents": ["for range"],
};

/** The links that every page has. Their texts, such as "Install", are the names by which readers know their targets. */
const SITE_LINKS = [
  ...parseHTML(siteHeader("index.html") + siteFooter("index.html")).document.querySelectorAll("a"),
];

/** Returns the entries of a page. */
export function entriesOf(page: Page): Entry[] {
  if (page.kind === "search") return [];
  return page.kind === "source" ? entriesOfSource(page) : sectionsOf(page).map(withNames);
}

/** Adds the other words for an entry. A whole page also goes by the last part of its address, and an example by its number. */
function withNames(entry: Entry): Entry {
  const { href } = entry;
  const links = SITE_LINKS.filter((link) => link.getAttribute("href") === href);
  const number = /^examples\/(\d+)-[^#]*$/.exec(href)?.[1];
  const names = [
    ...(number === undefined ? [] : [`example ${Number(number)}`]),
    ...(NAMES[href] ?? []),
    ...links.map(({ textContent }) => textContent),
    ...(href.match(/[\w-]+(?=(?:\/index)?\.html$)/) ?? []),
  ];
  const keywords = KEYWORDS[href];
  return { ...entry, ...(keywords && { keywords }), ...(names.length > 0 && { names }) };
}

function sectionsOf(page: Page): Entry[] {
  const area = areaOf(page);
  // The other pages only list pages, or consist of controls.
  if (!["guide", "example", "paper"].includes(page.kind))
    return [{ href: page.file, title: page.title, parent: "", area, text: page.description }];
  const { document } = parseHTML(`<main>${page.body}</main>`);
  for (const element of document.querySelectorAll(NOT_SEARCHED)) element.remove();
  const html = document.querySelector("main")?.innerHTML ?? "";
  return html.split(/(?=<h[23] id=")/).map((section) => {
    const [heading = "", id, title = ""] =
      /^<h[23] id="([^"]+)">(.*?)<\/h[23]>/.exec(section) ?? [];
    const text = textOf(section.slice(heading.length).replace(/<h1.*?<\/h1>/, ""));
    return id === undefined
      ? { href: page.file, title: page.title, parent: "", area, text }
      : { href: `${page.file}#${id}`, title: textOf(title), parent: page.title, area, text };
  });
}

/** A source page is found by its name and its opening comments, and by each name that it declares. */
function entriesOfSource({ file, title, body }: Page): Entry[] {
  const { document } = parseHTML(`<main>${body}</main>`);
  const openings = [...document.querySelectorAll(".columns > section > pre")].map(
    ({ textContent }) => /^(?:\/\*\*|\/\/|""")\W*(.*?)(?:\*\/)?$/m.exec(textContent)?.[1] ?? "",
  );
  const area = "Source";
  let owner = "";
  // The fields of classes and interfaces are too many, and their names too common.
  const declarations = [...document.querySelectorAll(".line[id]")]
    .filter(({ textContent }) => !/^ +[\w #]+\??:/.test(textContent))
    .map(({ id, textContent }): Entry => {
      const name = id.replace("private-", "#").replace(/.*-/, "");
      const isMember = textContent.startsWith(" ");
      if (!isMember) owner = name;
      const parent = isMember ? `${owner} in ${title}` : title;
      const text = textContent.replace(/ ?\{?\s*$/, "").trim();
      return { href: `${file}#${id}`, title: name, parent, area, text };
    });
  return [{ href: file, title, parent: "", area, text: openings.join(" ") }, ...declarations];
}

function areaOf({ file, kind }: Page): Area {
  if (kind === "paper") return "Paper";
  if (file.startsWith("guides/api")) return "API";
  const showsPrograms = file.startsWith("examples/") || kind === "playground" || kind === "live";
  return showsPrograms ? "Examples" : "Guides";
}

function textOf(html: string): string {
  // Without a space, the end of one cell or paragraph would join the first word of the next.
  const spaced = html.replace(/<\/(?:p|li|t[dh]|pre|h\d|summary|caption)>/g, "$& ");
  const { document } = parseHTML(`<main>${spaced}</main>`);
  return (document.querySelector("main")?.textContent ?? "").replace(/\s+/g, " ").trim();
}

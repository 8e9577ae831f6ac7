/** Splits the pages of the site at their headings, so that a search result can lead to the right place. */

import { parseHTML } from "linkedom";
import type { Page } from "../layout/layout.ts";
import type { Area, Entry } from "./entry.ts";

/** Navigation, drawings, and the Go and Python that repeat an example's TypeScript. */
const NOT_SEARCHED =
  "nav, svg, noscript, .chapter, .choice, .key, .heads, .intros, .actions, .run, #clusters, .row > pre.go, .row > pre.py";

/** Words that readers search for, by the section that answers them under another name. */
const KEYWORDS: Readonly<Record<string, string>> = {
  "guides/tutorial.html#1-start-a-goroutine": "spawn goroutines go",
  "guides/tutorial.html#4-add-a-buffer": "buffered unbuffered channel",
  "guides/tutorial.html#12-collect-errors-with-an-errgroup": "error exception handling",
  "guides/cancellation.html#looping-over-a-channel": "range for await",
  "guides/go-to-typescript.html#equivalents": "range",
  "guides/raft.html": "start set up cluster",
  "guides/results.html": "faster slower speed performance goroutines threads channels locks",
};

/** Queries whose words occur on too many pages to lead anywhere, by the section that answers them. */
const NAMES: Readonly<Record<string, readonly string[]>> = {
  "guides/tutorial.html#1-start-a-goroutine": ["go"],
  "guides/results.html": ["benchmark", "results", "goroutines vs threads", "channels vs locks"],
  "guides/benchmarks.html": ["benchmark"],
  "guides/cancellation.html#looping-over-a-channel": ["range", "for range"],
  "guides/go-to-typescript.html#equivalents": ["range", "for range"],
};

/** Returns the entries of a page, or none if it only lists other pages, or has no text to find. */
export function entriesOf(page: Page): Entry[] {
  if (page.kind === "source") return entriesOfSource(page);
  const area = areaOf(page);
  if (area === undefined) return [];
  const { document } = parseHTML(`<main>${page.body}</main>`);
  for (const element of document.querySelectorAll(NOT_SEARCHED)) element.remove();
  const html = document.querySelector("main")?.innerHTML ?? "";
  return html.split(/(?=<h[23] id=")/).map((section) => {
    const [heading = "", id, title = ""] =
      /^<h[23] id="([^"]+)">(.*?)<\/h[23]>/.exec(section) ?? [];
    const text = textOf(section.slice(heading.length).replace(/<h1.*?<\/h1>/, ""));
    const entry =
      id === undefined
        ? { href: page.file, title: page.title, parent: "", area, text }
        : { href: `${page.file}#${id}`, title: textOf(title), parent: page.title, area, text };
    const [keywords, names] = [KEYWORDS[entry.href], NAMES[entry.href]];
    return { ...entry, ...(keywords && { keywords }), ...(names && { names }) };
  });
}

/** A source page is found by its name and its opening comments, and by each name that it declares. */
function entriesOfSource({ file, title, body }: Page): Entry[] {
  const { document } = parseHTML(`<main>${body}</main>`);
  const openings = [...document.querySelectorAll(".columns > section > pre")].map(
    ({ textContent }) => /^(?:\/\*\*|\/\/|""")\W*(.*?)(?:\*\/)?$/m.exec(textContent)?.[1] ?? "",
  );
  const area = "Source";
  // The fields of classes and interfaces are too many, and their names too common.
  const declarations = [...document.querySelectorAll(".line[id]")]
    .filter(({ textContent }) => !/^ +[\w ]+\??:/.test(textContent))
    .map(({ id, textContent }): Entry => {
      const [name, text] = [id.replace(/.*-/, ""), textContent.replace(/ ?\{?\s*$/, "").trim()];
      return { href: `${file}#${id}`, title: name, parent: title, area, text };
    });
  return [{ href: file, title, parent: "", area, text: openings.join(" ") }, ...declarations];
}

function areaOf({ file, kind }: Page): Area | undefined {
  if (file === "paper.html") return "Paper";
  if (file.startsWith("guides/api")) return "API";
  if (kind === "example") return "Examples";
  return kind === "guide" ? "Guides" : undefined;
}

function textOf(html: string): string {
  // Without a space, the end of one cell or paragraph would join the first word of the next.
  const spaced = html.replace(/<\/(?:p|li|t[dh]|pre|h\d|summary|caption)>/g, "$& ");
  const { document } = parseHTML(`<main>${spaced}</main>`);
  return (document.querySelector("main")?.textContent ?? "").replace(/\s+/g, " ").trim();
}

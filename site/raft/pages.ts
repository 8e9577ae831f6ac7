/** The two full Rafts on the site: their README, and their source files side by side. */

import { join } from "node:path";
import { readText } from "../../src/tools/root.ts";
import type { SiteLinks } from "../guides/links.ts";
import { renderMarkdown } from "../guides/markdown.ts";
import { type Column, sourceColumns } from "../layout/columns.ts";
import { escapeHtml, type Page } from "../layout/layout.ts";
import { References } from "./references.ts";
import { CSP, README, type SourcePage, sourcePages, THREADS } from "./sources.ts";

const GROUPS: readonly SourcePage["group"][] = [
  "In both Rafts",
  "Only with goroutines",
  "Only with threads",
  "Shared by both",
];

/** The heart of each Raft, which lies far below the top of its file. */
const LANDMARKS: Readonly<Record<string, Column["landmark"]>> = {
  [`${CSP}/owner.ts`]: { code: "async #loop(", title: "Go to the loop" },
  [`${THREADS}/monitor.ts`]: { code: "async turn(", title: "Go to the turn" },
};

export function raftPages(root: string, links: SiteLinks): Page[] {
  const sources = sourcePages(root);
  const readme = readText(join(root, README));
  const index: Page = {
    file: "raft/index.html",
    title: /^# (.*)/.exec(readme)?.[1] ?? "Raft",
    description:
      "A reading guide to one Raft node written twice: with goroutines and channels, and with threads and a lock.",
    kind: "guide",
    body: `${renderMarkdown(readme, (href) => links(README, href))}
<h2 id="side-by-side">The files side by side</h2>
${filesOf(sources)}`,
  };
  return [index, ...sources.map((source) => pageOf(root, source, sources))];
}

function filesOf(sources: readonly SourcePage[], current?: SourcePage): string {
  const groups = GROUPS.flatMap((group) => {
    const links = sources
      .filter((source) => source.group === group)
      // These are too many to find one in the order of reading.
      .sort((a, b) => (group === "Shared by both" ? a.title.localeCompare(b.title, "en") : 0))
      .map(
        (source) =>
          `<a href="../${source.file}"${source === current ? ' aria-current="page"' : ""}>${escapeHtml(source.title)}</a>`,
      );
    return links.length === 0 ? [] : [`<p><b>${group}</b> ${links.join(" ")}</p>`];
  });
  return `<nav class="files" id="files" aria-label="Source files">${groups.join("")}</nav>`;
}

function pageOf(root: string, source: SourcePage, sources: readonly SourcePage[]): Page {
  const { file, title, group, paths } = source;
  const references = new References(root, sources);
  const columns = paths.map((path): Column => {
    const whole = unwrapped(readText(join(root, path)));
    const [block = "", imports = ""] = /^((?:import [^;]*;\n)+)\n/m.exec(whole) ?? [];
    const rest = { source: whole.replace(block, ""), imports: imports.trimEnd() };
    const annotate = (code: string, html: string) => references.annotate(path, code, html);
    return { ...headOf(path), path, ...rest, annotate, landmark: LANDMARKS[path] };
  });
  return {
    file,
    title: `${title} of the Raft node`,
    description: `The source of ${paths.join(" beside ")}.`,
    kind: "source",
    scripts: ["source.js"],
    body: `<p class="chapter"><a href="index.html">How to read the two Rafts</a> · ${group} · <a href="#files">All files</a></p>
<h1>${escapeHtml(title)}</h1>
${sourceColumns(columns)}
${filesOf(sources, source)}`,
  };
}

/** Joins the lines of each paragraph of a doc comment, since a column is narrower than they are and wraps them anew. */
function unwrapped(source: string): string {
  return source.replace(/^ *\/\*\*\n[\s\S]*?\*\//gm, (comment) =>
    comment.includes("```")
      ? comment
      : comment.replace(/(?<=[^*\n])\n *\* +(?![-@ ]|\d+\. )/g, " "),
  );
}

function headOf(path: string): Pick<Column, "kind" | "title"> {
  if (path.startsWith(`${CSP}/`)) return { kind: "go", title: "Goroutines" };
  if (path.startsWith(`${THREADS}/`)) return { kind: "threads", title: "Threads" };
  return { kind: "shared", title: "Shared" };
}

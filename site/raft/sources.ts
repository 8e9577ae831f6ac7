/** The source files of the two full Rafts, grouped into pages. */

import { globSync } from "node:fs";
import { basename, join } from "node:path/posix";
import { readText } from "../../src/tools/root.ts";

export const README = "src/raft/README.md";
export const CSP = "src/raft/csp";
export const THREADS = "src/raft/threads";

/** The folders of the code that both Rafts share. */
const SHARED = ["src/raft/rules", "src/raft/node"];

/** Files pair by their names. These files of the thread Raft have a partner of another name. */
const PARTNERS: Readonly<Record<string, string>> = { "monitor.ts": "owner.ts" };

/** A link to the folder of a Raft leads to its central file, whose page lists the others. */
const CENTRAL: Readonly<Record<string, string>> = {
  [CSP]: `${CSP}/owner.ts`,
  [THREADS]: `${THREADS}/monitor.ts`,
};

export interface SourcePage {
  /** The path of the page within the site. */
  readonly file: string;
  readonly title: string;
  readonly group: "In both Rafts" | "Only with goroutines" | "Only with threads" | "Shared by both";
  /** One file or a pair, from the root of the repository. */
  readonly paths: readonly string[];
}

/**
 * Returns a page for each pair and each single file of the two Rafts, for each file that they share, and for each other
 * source of Raft that the README links. They are in the order in which the README first links them.
 */
export function sourcePages(root: string): SourcePage[] {
  const linked = [...readText(join(root, README)).matchAll(/\]\(([^)#:]+\.ts)[#)]/g)]
    .map(([, target = ""]) => join("src/raft", target))
    .filter((path) => path.startsWith("src/raft/"));
  const own = [CSP, THREADS].flatMap((folder) => sourcesIn(root, folder));
  const shared = SHARED.flatMap((folder) => sourcesIn(root, folder)).filter(
    (path) => basename(path) !== "index.ts",
  );
  const keyOf = (path: string) =>
    own.includes(path)
      ? (PARTNERS[basename(path)] ?? basename(path))
      : path.replace("src/raft/", "").replaceAll("/", "-");
  const all = [...new Set([...own, ...linked, ...shared])];
  return [...new Set([...linked, ...all].map(keyOf))].map((key) =>
    pageOf(
      key,
      all.filter((path) => keyOf(path) === key),
    ),
  );
}

/** The id of the line of `path` that declares `name`. The files of a pair share a page, and many names. */
export function idOf(path: string, name: string): string {
  const id = name.replace("#", "private-");
  return path.startsWith(`${THREADS}/`) ? `threads-${id}` : id;
}

/** The address of a file, or of a name in it, for a page one folder below the root; undefined if the file has no page. */
export function addressOf(
  sources: readonly SourcePage[],
  target: string,
  name = "",
): string | undefined {
  const path = CENTRAL[target] ?? target;
  const page = sources.find(({ paths }) => paths.includes(path));
  if (page === undefined) return undefined;
  if (name !== "") return `../${page.file}#${idOf(path, name)}`;
  // On a phone, the second file of a pair is behind a tab.
  return `../${page.file}${page.paths[0] === path ? "" : "#side-1"}`;
}

function sourcesIn(root: string, folder: string): string[] {
  return globSync("**/*.ts", { cwd: join(root, folder) })
    .map((name) => join(folder, name.replaceAll("\\", "/")))
    .sort();
}

function pageOf(key: string, paths: readonly string[]): SourcePage {
  const [first = ""] = paths;
  const group = groupOf(first, paths.length);
  const names = new Set(paths.map((path) => basename(path)));
  const title =
    group === "Shared by both" ? first.replace("src/raft/", "") : [...names].join(" and ");
  return { file: `raft/${key}.html`, title, group, paths };
}

function groupOf(path: string, files: number): SourcePage["group"] {
  if (files > 1) return "In both Rafts";
  if (path.startsWith(`${CSP}/`)) return "Only with goroutines";
  return path.startsWith(`${THREADS}/`) ? "Only with threads" : "Shared by both";
}

// The pages of the Rafts' sources, and where the links of the repository's documents lead on the site.

import { parseHTML } from "linkedom";
import { describe, expect, it } from "vitest";
import { brokenLinks } from "../../site/build/broken-links.ts";
import { siteLinks } from "../../site/guides/links.ts";
import { guidePages } from "../../site/guides/pages.ts";
import { siteHeader } from "../../site/layout/layout.ts";
import { raftPages } from "../../site/raft/pages.ts";
import { sourcePages } from "../../site/raft/sources.ts";
import { ROOT } from "../../src/tools/root.ts";
import { namesIn } from "../repository/sources.ts";
import { folderWith } from "../temporary-folder.ts";

const repository = () =>
  folderWith({
    "docs/one.md": "# One\n\nSee [the paper](paper.md#speed).\n",
    "docs/paper.md": "# The paper\n\nIts text.\n",
    "src/raft/README.md":
      "# Rafts\n\n[Roles](rules/roles.ts), then [the lock](threads/monitor.ts#L7).\n",
    "src/raft/rules/roles.ts": "",
    "src/raft/rules/unlinked.ts": "export function rule() {}",
    "src/raft/rules/index.ts": 'export { rule } from "./unlinked.ts";',
    "src/raft/csp/owner.ts": "/**\n * One\n * sentence.\n * - An item.\n */\nawait 1 < 2;",
    "src/raft/csp/node.ts":
      'import { rule as law } from "../rules/index.ts";\n\nlaw(a.law, { law: "law" }); // law',
    "src/raft/csp/channels.ts": "",
    "src/raft/threads/monitor.ts": "",
    "src/raft/threads/node.ts": "",
    "src/raft/threads/inbox.ts": "",
  });

describe("the sources of the Rafts", () => {
  it("pair by name, in the order of the README", () => {
    expect(sourcePages(repository()).map(({ title, group }) => [title, group])).toEqual([
      ["rules/roles.ts", "Shared by both"],
      ["owner.ts and monitor.ts", "In both Rafts"],
      ["channels.ts", "Only with goroutines"],
      ["node.ts", "In both Rafts"],
      ["inbox.ts", "Only with threads"],
      ["rules/unlinked.ts", "Shared by both"],
    ]);
  });

  it("link an imported name to its declaration, and nothing else of that name", () => {
    const root = repository();
    const page = raftPages(root, siteLinks(root)).find(({ file }) => file === "raft/node.ts.html");
    const { document } = parseHTML(`<main>${page?.body}</main>`);
    const links = [...document.querySelectorAll("section > pre a")];
    expect(links.map((a) => a.getAttribute("href"))).toEqual([
      "../raft/rules-unlinked.ts.html#rule",
    ]);
  });

  it("are escaped, and each paragraph of a comment is one line", () => {
    const root = repository();
    const page = raftPages(root, siteLinks(root)).find(({ file }) => file === "raft/owner.ts.html");
    expect(page?.body.replace(/<[^>]*>/g, "")).toContain(
      "/**\n * One sentence.\n * - An item.\n */\nawait 1 &lt; 2;",
    );
  });
});

it("the page of the owner and the monitor folds their imports, and links to the loop and the turn", () => {
  const page = raftPages(ROOT, siteLinks(ROOT)).find(({ file }) => file === "raft/owner.ts.html");
  const { document } = parseHTML(`<main>${page?.body}</main>`);
  for (const [kind, code] of Object.entries({ go: "async #loop(", threads: "async turn(" })) {
    const find = (selector: string) => document.querySelector(`.columns > .${kind} ${selector}`);
    expect(find("details pre")?.textContent).toMatch(/^import /);
    expect(find("> pre")?.textContent).not.toMatch(/^import /m);
    expect(find(`${find("h2 a")?.getAttribute("href")} + .line`)?.textContent).toContain(code);
  }
});

it("the menu counts a one-page reference as part of the API", () => {
  expect(siteHeader("guides/api-pipeline.html").match(/(?<=aria-current="page">)\w+/g)).toEqual([
    "API",
  ]);
});

describe("a link", () => {
  it.each([
    ["src/raft/README.md", "threads/monitor.ts#L7", "../raft/owner.ts.html#side-1"],
    ["src/raft/README.md", "rules/roles.ts", "../raft/rules-roles.ts.html"],
    ["src/raft/README.md", "rules/unlinked.ts#rule", "../raft/rules-unlinked.ts.html#rule"],
    ["src/raft/README.md", "../../docs/one.md#two", "../guides/one.html#two"],
    ["src/raft/README.md", "csp", "../raft/owner.ts.html"],
    ["docs/one.md", "../src/raft/threads", "../raft/owner.ts.html#side-1"],
    ["docs/one.md", "../src/raft/README.md", "../raft/index.html"],
    ["docs/one.md", "../examples/10-raft/raft.go", "../examples/10-raft.html"],
    ["docs/one.md", "../bench/README.md", "../guides/benchmark-method.html"],
    ["docs/one.md", "extras/store.md#limits", "../guides/store.html#limits"],
    ["docs/extras/store.md", "../one.md", "../guides/one.html"],
  ])("from %s to %s leads to %s", (from, href, address) => {
    expect(siteLinks(repository())(from, href)).toBe(address);
  });

  it("to a file without a page fails the build", () => {
    expect(() => siteLinks(repository())("docs/one.md", "../CONTRIBUTING.md")).toThrow(
      "docs/one.md links to ../CONTRIBUTING.md, which has no page",
    );
  });

  it("is broken if its file or its anchor is missing", () => {
    const good = [
      "../b.html#1-here",
      "../b.html#7/700w",
      "../b.html#example=x",
      "c.png",
      "https://x.org/",
    ];
    const bad = ["b.html", "../b.html#2-gone", "#Here", "d.png"];
    const pages = new Map([
      ["in/a.html", [...good, ...bad].map((href) => `<a href="${href}">`).join("")],
      ["b.html", '<h2 id="1-here">'],
    ]);
    expect(brokenLinks(pages, (file) => file === "in/c.png")).toEqual(
      bad.map((href) => `in/a.html: ${href}`),
    );
  });

  it("to docs/paper.md leads to the site's paper, which is not a guide", () => {
    const root = repository();
    const pages = guidePages(root, siteLinks(root));
    expect(pages.map(({ file }) => file)).toEqual(["guides/index.html", "guides/one.html"]);
    expect(pages[1]?.body).toContain('href="../paper.html#speed"');
  });
});

it("the index of the guides has those of docs/extras as extras, and every other in a group", () => {
  const [index] = guidePages(ROOT, siteLinks(ROOT));
  const [core = "", extras = ""] = index?.body.split("<h2>Extras</h2>") ?? [];
  expect(core + extras).not.toContain("<h2>More</h2>");
  expect(extras.match(/(?<=href=")[\w-]+(?=\.html)/g)?.sort()).toEqual(
    namesIn("docs/extras")
      .map((name) => name.replace(/\.md$/, ""))
      .sort(),
  );
});

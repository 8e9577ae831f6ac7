// The reference pages, docs/api*.md, are up to date, have every export of their entry points, and read as a caller needs.

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { anchorOf } from "../../bench/report/document/document.ts";
import { referencesOf } from "../../scripts/api/reference.ts";
import { parseNames, readSurface } from "../../scripts/api/surface.ts";
import { REFERENCE_PAGES } from "../../site/api/pages.ts";
import { ROOT, readText } from "../../src/tools/root.ts";

const read = (name: string): string => readText(join(ROOT, `docs/${name}.md`));
const names = parseNames(readText(join(ROOT, "test/api/names.txt")));
const { signatureTypes } = readSurface(ROOT);

function anchorsOf(page: string): string[] {
  return (read(page).match(/(?<=^#+ ).*/gm) ?? []).map(anchorOf);
}

/** The text from a heading to the next one. */
function sectionOf(page: string, heading: string): string | undefined {
  return read(page)
    .split(/^#+ /m)
    .find((section) => section.startsWith(`${heading}\n`));
}

describe("the reference pages", () => {
  it("match the sources", { timeout: 120_000 }, () => {
    const pages = referencesOf(ROOT);
    for (const { name } of REFERENCE_PAGES)
      expect(read(name), "run: npm run generate").toBe(pages.get(`docs/${name}.md`));
  });

  it("list options with the function that takes them, and link to those listed before", () => {
    expect(sectionOf("api-pipeline", "`map`")).toMatch(/^- `stopOnError\?: boolean`\. \w/m);
    expect(sectionOf("api-threading", "`Thread` (class)")).toMatch(/^- `daemon\?: boolean`\. \w/m);
    expect(sectionOf("api-pipeline", "`mapUnordered`")).toMatch(/`stopOnError`.*\]\(#map\)/);
  });

  it("describe a method of a shared class only if it differs from the local one", () => {
    expect(sectionOf("api-threading", "`SharedQueue` (class)")).toMatch(
      /`get`.*\]\(#queue-class\)/,
    );
    expect(sectionOf("api-threading", "`SharedQueue.get`")).toBeUndefined();
    expect(sectionOf("api-threading", "`SharedQueue.put`")).toContain("CannotCrossError");
  });

  it("keep the corner cases of parallel out of its entry, and link to them", () => {
    const entry = sectionOf("api-parallel", "`parallel`");
    expect(entry).toContain("[Failed imports](#failed-imports)");
    expect(entry).not.toContain("NotDeclaredError");
    expect(sectionOf("api-parallel", "Reloading")).toContain("NotDeclaredError");
  });

  it("leave out what only the package or the compiler uses", () => {
    const all = REFERENCE_PAGES.map(({ name }) => read(name)).join("\n");
    expect(all.match(/SharedLocation|Checked\w*<|this\.#|`address|\binfer [A-Z]/g)).toBeNull();
    // A broadcast has a public option of this name.
    expect(all.replace(read("api-pipeline"), "")).not.toContain("`replay`");
  });
});

describe.each(REFERENCE_PAGES)("docs/$name.md", ({ name: page, entryPoints }) => {
  it.each(entryPoints)("has every export of %s", (entryPoint) => {
    const exported = [...names.keys()]
      .filter((key) => key.startsWith(`${entryPoint} `) && !signatureTypes.has(key))
      .map((key) => key.slice(entryPoint.length + 1));
    const isListed = (name: string): boolean =>
      new RegExp(`^(### |\\| |- |\\*\\*Options\\*\\* \\()\`${name}[.\`]`, "m").test(read(page));
    expect(exported).not.toEqual([]);
    expect(exported.filter((name) => !isListed(name))).toEqual([]);
  });

  it("has no markup of doc comments left", () => {
    expect(read(page).match(/^ *(- )?@\w+|\{@link|[^$]\{[A-Z][\w, ]*\}/gm)).toBeNull();
  });

  it("gives each cause of an error a line of its own", () => {
    expect(read(page).match(/^- Throws .*; `[A-Z].*/gm)).toBeNull();
  });

  it("has turned each reference to a section into a link that leads there", () => {
    expect(read(page).match(/"\s+in\s+docs\/.*/g)).toBeNull();
    const links = [...read(page).matchAll(/\]\((?:([\w-]+)\.md)?#([^)]+)\)/g)];
    const broken = links.filter(
      ([, target = page, anchor = ""]) => !anchorsOf(target).includes(anchor),
    );
    expect(broken.map(([link]) => link)).toEqual([]);
  });

  it("gives each heading an anchor of its own", () => {
    const anchors = anchorsOf(page);
    expect(anchors.filter((anchor, i) => anchors.indexOf(anchor) !== i)).toEqual([]);
  });
});

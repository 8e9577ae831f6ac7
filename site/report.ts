/**
 * Writes the report of a run into a folder: the charts, and the paper as HTML and Markdown. All
 * of it works offline.
 *
 * Invariant: charts of an earlier run are removed.
 */

import { mkdir, rm, writeFile } from "node:fs/promises";
import { isAbsolute, join, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { ROOT } from "../src/tools/root.ts";
import { clustersScript, wholeStyle } from "./build/assets.ts";
import { standalone } from "./charts/draw.ts";
import { chartsOf } from "./document/document.ts";
import { toMarkdown } from "./document/markdown.ts";
import type { Material } from "./material.ts";
import { standalonePaper } from "./paper/page.ts";
import { paperOf } from "./paper/paper.ts";

export async function writeReport(folder: string, material: Material): Promise<void> {
  const paper = paperOf(material);
  const charts = chartsOf(paper);
  const chartFolder = join(folder, "charts");
  await rm(chartFolder, { recursive: true, force: true });
  await mkdir(chartFolder, { recursive: true });
  for (const chart of charts) {
    await writeFile(join(chartFolder, `${chart.name}.svg`), standalone(chart));
  }
  const script = await clustersScript(ROOT, material.source);
  await writeFile(
    join(folder, "paper.html"),
    standalonePaper(paper, await wholeStyle(ROOT), script),
  );
  await writeFile(
    join(folder, "paper.md"),
    linkedToSources(
      toMarkdown(paper, (name) => `charts/${name}.svg`),
      folder,
    ),
  );
}

/** A report has no pages of examples, so its links to them lead to their folders in the clone. */
function linkedToSources(markdown: string, folder: string): string {
  return markdown.replace(/\]\(examples\/([\w-]+)\.html\)/g, (_link, example: string) => {
    const path = relative(folder, join(ROOT, "examples", example));
    // There is no relative path between two drives of Windows.
    const target = isAbsolute(path)
      ? pathToFileURL(path).href
      : path.split(sep).map(encodeURIComponent).join("/");
    return `](${target})`;
  });
}

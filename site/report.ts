/**
 * Writes the report of a run into a folder: the charts, the paper as HTML and Markdown, and the
 * examples that it links to. All of it works offline.
 *
 * Invariant: charts of an earlier run are removed.
 */

import { mkdir, rm, writeFile } from "node:fs/promises";
import { isAbsolute, join, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { readExamples } from "../src/cli/examples/catalogue.ts";
import { ROOT } from "../src/tools/root.ts";
import { clustersScript, wholeStyle } from "./build/assets.ts";
import { type Chart, standalone } from "./charts/draw.ts";
import { chartsOf, type Document } from "./document/document.ts";
import { toMarkdown } from "./document/markdown.ts";
import { examplePage } from "./examples/page.ts";
import { stepsOf } from "./examples/steps.ts";
import { layout } from "./layout/layout.ts";
import type { Material } from "./material.ts";
import { standalonePaper } from "./paper/page.ts";
import { paperOf } from "./paper/paper.ts";

export async function writeReport(folder: string, material: Material): Promise<void> {
  const paper = paperOf(material);
  await writeMarkdown(folder, paper);
  const script = await clustersScript(ROOT, material.source);
  const style = await wholeStyle(ROOT);
  const html = standalonePaper(paper, style, script);
  await writeFile(join(folder, "paper.html"), html);
  await writeLinkedExamples(folder, html, style);
}

/** Writes `paper.md`, and into `charts` its charts and those of other pages. */
export async function writeMarkdown(
  folder: string,
  paper: Document,
  otherCharts: readonly Chart[] = [],
): Promise<void> {
  const chartFolder = join(folder, "charts");
  await rm(chartFolder, { recursive: true, force: true });
  await mkdir(chartFolder, { recursive: true });
  for (const chart of [...chartsOf(paper), ...otherCharts])
    await writeFile(join(chartFolder, `${chart.name}.svg`), standalone(chart));
  const markdown = toMarkdown(paper, (name) => `charts/${name}.svg`);
  await writeFile(join(folder, "paper.md"), linkedToSources(markdown, folder));
}

/** Writes the page of each example that `html` links to. Its only way on leads back to the paper. */
async function writeLinkedExamples(folder: string, html: string, style: string): Promise<void> {
  await mkdir(join(folder, "examples"), { recursive: true });
  for (const example of readExamples()) {
    if (!html.includes(`href="examples/${example.folder}.html"`)) continue;
    const steps = stepsOf(ROOT, example);
    const page = examplePage({
      example,
      steps,
      run: undefined,
      previous: undefined,
      next: undefined,
    });
    const body = page.body
      .replace(/<a href="index\.html">.*?<\/a>/, '<a href="../paper.html">The paper</a>')
      .replace(/<a href="\.\.\/playground[^"]*">.*?<\/a>/g, "");
    await writeFile(
      join(folder, page.file),
      layout({ ...page, body, inlined: { style, script: "" } }),
    );
  }
}

/** In Markdown, the links to pages of the site lead to their sources in the clone. */
function linkedToSources(markdown: string, folder: string): string {
  const linkTo = (source: string): string => {
    const path = relative(folder, join(ROOT, source));
    // There is no relative path between two drives of Windows.
    const target = isAbsolute(path)
      ? pathToFileURL(path).href
      : path.split(sep).map(encodeURIComponent).join("/");
    return `](${target})`;
  };
  return markdown
    .replace(/\]\((examples\/[\w-]+)\.html\)/g, (_link, example: string) => linkTo(example))
    .replaceAll("](raft/index.html)", linkTo("src/raft/README.md"));
}

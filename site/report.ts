/** The files of a run's report: the charts, the paper as HTML and Markdown, and the examples it links to. All work offline. */

import { isAbsolute, join, relative, sep } from "node:path";
import { pathToFileURL } from "node:url";
import { captionInPaper } from "../bench/report/captions.ts";
import { type Chart, standalone } from "../bench/report/charts/draw.ts";
import { chartsOf, type Document } from "../bench/report/document/document.ts";
import { toMarkdown } from "../bench/report/document/markdown.ts";
import type { ResultSet } from "../src/tools/benchmark/results.ts";
import { readExamples } from "../src/tools/cli/examples/catalogue.ts";
import { stepsOf } from "../src/tools/cli/examples/steps.ts";
import { ROOT } from "../src/tools/root.ts";
import { clustersScript } from "./build/assets.ts";
import type { Files } from "./build/output-folder.ts";
import { examplePage } from "./examples/page.ts";
import { layout } from "./layout/layout.ts";
import { inlinedStyle } from "./layout/sheets.ts";
import type { PageData } from "./page-data.ts";
import { standalonePaper } from "./paper/page.ts";
import { paperWithOwnRun } from "./paper/paper.ts";

/** Links to the sources are relative to `folder`. */
export async function reportFiles(folder: string, pageData: PageData): Promise<Files> {
  const paper = paperWithOwnRun(pageData);
  const script = await clustersScript(ROOT, pageData.source);
  const html = standalonePaper(paper, await inlinedStyle("paper"), script);
  return new Map([
    ...markdownFiles(folder, withCaptions(paper, pageData.results)),
    ["paper.html", html],
    ...linkedExamples(html, await inlinedStyle("example"), pageData),
  ]);
}

/** The suites of the charts whose names do not begin with theirs. */
const SUITE_OF: Readonly<Record<string, string>> = {
  "cores-raft": "small-raft",
  "latency-p99-by-throughput": "load",
};

const RANGES = "A figure is the mean of the published runs, and its interval is their range.";

/** Gives each chart its title and caption, and those of the reader's run its conditions and warnings too. */
function withCaptions(paper: Document, results: ResultSet): Document {
  const captioned = (chart: Chart, legend: string): Chart => {
    const prefix = `${SUITE_OF[chart.name] ?? chart.name}-`;
    const suite = results.suites.find(({ name }) => prefix.startsWith(`${name}-`));
    const ranges = chart.name.startsWith("published-") ? RANGES : "";
    const caption = suite
      ? captionInPaper(results, suite, chart.title, legend)
      : { title: chart.title, setting: [], warnings: [], notes: [legend, ranges] };
    return { ...chart, caption };
  };
  const blocks = paper.blocks.map((block) =>
    block.kind === "charts"
      ? { ...block, charts: block.charts.map((chart) => captioned(chart, block.caption)) }
      : block,
  );
  return { ...paper, blocks };
}

/** Returns `paper.md`, its charts and those of other pages. */
export function markdownFiles(
  folder: string,
  paper: Document,
  otherCharts: readonly Chart[] = [],
): Files {
  const pathOf = (name: string): string => `charts/${name}.svg`;
  return new Map([
    ...[...chartsOf(paper), ...otherCharts].map(
      (chart) => [pathOf(chart.name), standalone(chart)] as const,
    ),
    ["paper.md", linkedToSources(toMarkdown(paper, pathOf), folder)],
  ]);
}

/** Returns the page of each example that `html` links to. Its only link leads back to the paper. */
function linkedExamples(html: string, style: string, { root, warn }: PageData): Files {
  const pages = new Map<string, string>();
  for (const example of readExamples(root, warn)) {
    if (!html.includes(`href="examples/${example.folder}.html"`)) continue;
    const steps = stepsOf(root, example, warn);
    const page = examplePage({ example, steps });
    const body = page.body
      .replace(/<a href="index\.html">.*?<\/a>/, '<a href="../paper.html">The paper</a>')
      .replace(/<a href="\.\.\/playground[^"]*">.*?<\/a>/g, "");
    pages.set(page.file, layout({ ...page, body, inlined: { style, script: "" } }));
  }
  return pages;
}

/** Makes the links to files of the clone relative to `folder`. */
function linkedToSources(markdown: string, folder: string): string {
  const linkTo = (source: string): string => {
    const path = relative(folder, join(ROOT, source));
    // There is no relative path between two drives of Windows.
    const target = isAbsolute(path)
      ? pathToFileURL(path).href
      : path.split(sep).map(encodeURIComponent).join("/");
    return `](${target}`;
  };
  return markdown.replace(/\]\(\.\.\/\.\.\/([^#)]+)/g, (_link, source: string) => linkTo(source));
}

/**
 * Builds the whole site into a folder that works from any static server and from a file.
 *
 * Invariants:
 * - Other files in the folder are kept.
 * - A link without a target fails the build, and so does a tarball of another version.
 */

import { existsSync, statSync } from "node:fs";
import { copyFile, cp, mkdir, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { resultCharts } from "../../bench/publish/results.ts";
import { chartsOf } from "../../bench/report/document/document.ts";
import { withMeans } from "../../bench/report/means.ts";
import { readPublished } from "../../bench/report/published-runs.ts";
import { fonts } from "../../bench/report/style.ts";
import { type Example, readExamples } from "../../src/tools/cli/examples/catalogue.ts";
import { openingListingOf } from "../../src/tools/cli/examples/paper-path.ts";
import { stepsOf } from "../../src/tools/cli/examples/steps.ts";
import { contentsPage } from "../examples/contents.ts";
import { linkedProgramPages } from "../examples/linked-programs.ts";
import { type ExampleRun, examplePage } from "../examples/page.ts";
import { variantPages } from "../examples/variants.ts";
import { homePage } from "../front/page.ts";
import { TARBALL } from "../guides/installing.ts";
import { type SiteLinks, siteLinks } from "../guides/links.ts";
import { guidePages } from "../guides/pages.ts";
import { layout, type Page } from "../layout/layout.ts";
import { styleFiles } from "../layout/sheets.ts";
import { clustersPage } from "../live/page.ts";
import { gatherPageData } from "../page-data.ts";
import { paperPage } from "../paper/page.ts";
import { paperOf } from "../paper/paper.ts";
import { withLessons } from "../playground/lessons.ts";
import { playgroundPage } from "../playground/page.ts";
import {
  firstProgram,
  playable,
  type ReadyProgram,
  readmeProgram,
  starters,
  tutorialPrograms,
} from "../playground/programs.ts";
import { drawStill } from "../playground/still.ts";
import { parserScript, workerScript } from "../playground/worker-script.ts";
import { raftPages } from "../raft/pages.ts";
import { INDEX_FILES, indexScript } from "../search/entry.ts";
import { searchPage } from "../search/page.ts";
import { entriesOf } from "../search/sections.ts";
import { clustersScript } from "./assets.ts";
import { brokenLinks } from "./broken-links.ts";
import { bundle } from "./bundle.ts";
import { packedPackage } from "./tarball.ts";

/** The scripts that need nothing from the build, by their names in `assets`. */
const SCRIPTS = {
  "examples.js": "site/examples/script.ts",
  "guides.js": "site/guides/script.ts",
  "search-box.js": "site/search/box.ts",
  "search.js": "site/search/search.ts",
  "source.js": "site/raft/script.ts",
};

/** Builds the site of the repository at `root` into `folder`, and returns its pages. */
export async function buildSite(root: string, folder: string): Promise<readonly Page[]> {
  const [tarball, pages] = await Promise.all([packedPackage(root), writePages(root, folder)]);
  await writeFile(join(folder, TARBALL), tarball);
  return pages;
}

async function writePages(root: string, folder: string): Promise<readonly Page[]> {
  const results = withMeans(readPublished(root));
  const pageData = await gatherPageData(results);
  const { source } = pageData;
  const programs = starters(source);
  const links = siteLinks(root);
  const paper = paperOf(pageData);
  const pages = [
    homePage(source, results),
    ...(await examplePages(root, links)),
    ...variantPages(root),
    ...linkedProgramPages(root),
    paperPage(paper, links),
    clustersPage(),
    playgroundPage(programs),
    ...raftPages(root, links),
    ...guidePages(root, links, [...chartsOf(paper), ...resultCharts(results)]),
    searchPage(),
  ];
  const texts = new Map(pages.map((page) => [page.file, layout(page)]));
  for (const [file, text] of texts) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), text);
  }
  await cp(join(root, "docs"), join(folder, "guides"), {
    recursive: true,
    filter: isPictureOrFolder,
  });
  const assets = join(folder, "assets");
  await mkdir(assets, { recursive: true });
  for (const [name, content] of await fonts()) await writeFile(join(assets, name), content);
  await copyFile(join(root, "site/style/icon.svg"), join(assets, "icon.svg"));
  for (const [name, content] of await styleFiles()) await writeFile(join(assets, name), content);
  await writeFile(join(assets, "clusters.js"), await clustersScript(root, source));
  for (const [name, entry] of Object.entries(SCRIPTS))
    await writeFile(join(assets, name), await bundle(root, entry));
  await writeFile(join(folder, INDEX_FILES.pages), indexScript(pages.flatMap(entriesOf)));
  const playground = await playgroundScript(root, [
    ...programs,
    readmeProgram(source),
    firstProgram(source),
    ...withLessons(tutorialPrograms(source), source, links),
    ...playableExamples(root),
  ]);
  await writeFile(join(assets, "playground.js"), playground);
  await writeFile(join(assets, "playground-parser.js"), await parserScript(root));
  // The API reference and the tarball are written later.
  const exists = (file: string) =>
    ["api/index.html", TARBALL].includes(file) || existsSync(join(folder, file));
  const broken = brokenLinks(texts, exists);
  if (broken.length > 0) throw new Error(`these links have no target:\n${broken.join("\n")}`);
  return pages;
}

/** Selects the pictures of the guides. `docs/api` is typedoc's output. */
function isPictureOrFolder(path: string): boolean {
  return statSync(path).isDirectory() ? basename(path) !== "api" : /\.(png|svg)$/.test(path);
}

async function examplePages(root: string, links: SiteLinks): Promise<Page[]> {
  const examples = readExamples(root);
  const pages = [contentsPage(examples)];
  for (const [i, example] of examples.entries()) {
    const run = await exampleRun(example);
    const [previous, next] = [examples[i - 1], examples[i + 1]];
    pages.push(examplePage({ example, steps: stepsOf(root, example), run, previous, next, links }));
  }
  return pages;
}

/** Draws the TypeScript program that the example's page shows first. */
async function exampleRun(example: Example): Promise<ExampleRun | undefined> {
  const style = openingListingOf(example)?.language.style ?? "goroutines";
  const [program] = example.programs
    .filter(({ language }) => language.style === style)
    .flatMap((each) => playable(example, each) ?? []);
  return program && { id: program.id, style, ...(await drawStill(program.source, program.seed)) };
}

async function playgroundScript(root: string, programs: readonly ReadyProgram[]): Promise<string> {
  return bundle(root, "site/playground/playground.ts", {
    PLAYGROUND_WORKER: await workerScript(root),
    PROGRAMS: programs,
  });
}

function playableExamples(root: string): ReadyProgram[] {
  return readExamples(root).flatMap((example) =>
    example.programs.flatMap((program) => playable(example, program) ?? []),
  );
}

/** `npm run reference`: adds a run to the published ones, and rewrites the pages. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { readSavedRun } from "../bench/cli/saved-run.ts";
import { REFERENCE, rowsIn } from "../bench/presets.ts";
import {
  historyText,
  objectionsTo,
  publishedWith,
  uninstalledIn,
  withoutPaths,
} from "../bench/publish/add-run.ts";
import { README_SECTIONS } from "../bench/publish/readme.ts";
import { RESULTS_PAGES, resultCharts } from "../bench/publish/results.ts";
import { withSections } from "../bench/publish/tables.ts";
import { withMeans } from "../bench/report/means.ts";
import { rowsCalled } from "../bench/report/published-rows.ts";
import { PUBLISHED_RUNS, type Published, readPublished } from "../bench/report/published-runs.ts";
import { REFERENCE_RUN, recordsOnLines } from "../bench/report/reference-run.ts";
import { SUITES } from "../bench/suites.ts";
import { gatherPageData } from "../site/page-data.ts";
import { paperOf } from "../site/paper/paper.ts";
import { markdownFiles } from "../site/report.ts";
import { reportPaths } from "../site/report-folder.ts";
import type { Output } from "../src/tools/benchmark/display.ts";
import { runAndExitIfMain, runCommand, type Values } from "../src/tools/cli/command-line.ts";
import { ROOT } from "../src/tools/root.ts";

const HELP = `usage: npm run reference -- [--only SUITE/ROW,...] [--from FILE,...]

Runs npm start -- --reference, and adds its figures to ${PUBLISHED_RUNS},
where each row has the runs of one release. A run with every row and program
also becomes ${REFERENCE_RUN}, which has every sample, and drops the
runs that have other versions. Then rewrites the figures in the
README, the results and the paper. It takes about half an hour; use an idle
machine.

  --only  measure only these suites, groups or rows
  --from  add the results.json of such runs instead of measuring, or regenerate
          the pages from ${REFERENCE_RUN}
  --help  show this help
`;

const OPTIONS = { from: "string", only: "string" } as const;

/** Returns the file of a new run, or undefined if it did not end well. */
async function measure(only: string | undefined): Promise<string | undefined> {
  const folder = join(ROOT, "report", "reference");
  const args = ["--import", "tsx", "scripts/start.ts", "--reference", "--out", folder];
  if (only !== undefined) args.push("--only", only);
  const child = spawn(process.execPath, args, { cwd: ROOT, stdio: "inherit" });
  const [status] = await once(child, "exit");
  return status === 0 ? join(folder, "results.json") : undefined;
}

async function publish({ from, only }: Values<typeof OPTIONS>, output: Output): Promise<number> {
  const refuse = (reason: string): number => {
    output.err(`Nothing was published: ${reason}.\n`);
    return 1;
  };
  // Between releases, a run would carry the version of a release whose code it has not measured.
  const isUnreleased = /^## Unreleased/m.test(await readFile(join(ROOT, "CHANGELOG.md"), "utf8"));
  const unreleased = "figures describe a release, but CHANGELOG.md has unreleased changes";
  if (isUnreleased && from === undefined) return refuse(unreleased);
  const names = only?.split(",").flatMap(rowsCalled);
  const files = from?.split(",") ?? (await measure(names?.join()));
  if (files === undefined) return refuse("the run did not end well");
  const needed = names?.filter((name) => name.includes("/")) ?? rowsIn(REFERENCE);
  let published = readPublished();
  for (const { file: _file, ...run } of [files].flat().map(readSavedRun)) {
    if (published.history.some(({ startedAt }) => startedAt === run.startedAt)) {
      output.out(`The run of ${run.startedAt} is among the published ones already.\n`);
    } else {
      const objections = isUnreleased ? [unreleased] : objectionsTo(run, needed);
      if (objections.length > 0) return refuse(objections.join("; "));
    }
    const next = publishedWith(published, run, only === undefined);
    if (typeof next === "string") return refuse(next);
    published = next;
    for (const notice of run.notices) output.err(`Warning: ${notice}\n`);
    for (const what of uninstalledIn(run)) output.err(`Warning: ${what} was not installed.\n`);
  }
  await writePages(published);
  output.out(`Wrote ${PUBLISHED_RUNS}, ${REFERENCE_RUN}, and the figures in README.md and docs.\n`);
  return 0;
}

async function writePages(published: Published): Promise<void> {
  const { history, ...reference } = withoutPaths(published);
  const results = withMeans(published);
  await writeFile(join(ROOT, PUBLISHED_RUNS), historyText(history));
  await writeFile(join(ROOT, REFERENCE_RUN), recordsOnLines(reference));
  for (const [path, sections] of Object.entries({ ...RESULTS_PAGES, "README.md": README_SECTIONS }))
    await writeFile(
      join(ROOT, path),
      withSections(await readFile(join(ROOT, path), "utf8"), sections, results),
    );
  const paper = paperOf(await gatherPageData(results));
  const docs = join(ROOT, "docs");
  for (const name of await readdir(join(docs, "charts"))) {
    const chart = join(docs, "charts", name);
    if (reportPaths(SUITES).includes(`charts/${name}`)) await rm(chart);
  }
  for (const [path, content] of markdownFiles(docs, paper, resultCharts(results)))
    await writeFile(join(docs, path), content);
}

await runAndExitIfMain(import.meta, (args, terminal) =>
  runCommand({ name: "reference", help: HELP, options: OPTIONS }, args, terminal, (values) =>
    publish(values, terminal),
  ),
);

/** `npm run reference`: replaces the published figures with those of new runs. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { readSavedRun } from "../bench/cli/saved-run.ts";
import { REFERENCE, rowsIn } from "../bench/presets.ts";
import {
  judgedAgain,
  MIN_RUNS,
  objectionsTo,
  objectionsToPooling,
  objectionsToUpdate,
  pooled,
  updated,
} from "../bench/publish/pool.ts";
import { README_SECTIONS } from "../bench/publish/readme.ts";
import { RESULTS_PAGES, resultCharts } from "../bench/publish/results.ts";
import { withSections } from "../bench/publish/tables.ts";
import { rowsCalled } from "../bench/report/published-rows.ts";
import { REFERENCE_RUN, readReferenceRun, recordsOnLines } from "../bench/report/reference-run.ts";
import { SUITES } from "../bench/suites.ts";
import { gatherPageData } from "../site/page-data.ts";
import { paperOf } from "../site/paper/paper.ts";
import { markdownFiles } from "../site/report.ts";
import { reportPaths } from "../site/report-folder.ts";
import type { Output } from "../src/tools/benchmark/display.ts";
import type { ResultSet } from "../src/tools/benchmark/results.ts";
import { runAndExitIfMain, runCommand, type Values } from "../src/tools/cli/command-line.ts";
import { ROOT } from "../src/tools/root.ts";

const HELP = `usage: npm run reference -- [--only SUITE/ROW,...] [--from FILE,...]

Runs npm start -- --reference ${MIN_RUNS} times and pools the rounds. Then writes
${REFERENCE_RUN}, the paper in docs, and the figures in the README and
the results. It takes over an hour; use an idle machine.

  --only  measure only these suites, groups or rows, and keep the others; needs
          the same processor, and the same versions of the other programs
  --from  pool the results.json of ${MIN_RUNS} or more such runs instead of measuring,
          or regenerate the pages from ${REFERENCE_RUN}
  --help  show this help
`;

const OPTIONS = { from: "string", only: "string" } as const;

/** Measures each run in a process of its own. Returns their files, or undefined if one did not end well. */
async function measure(only: string | undefined): Promise<readonly string[] | undefined> {
  const files: string[] = [];
  for (let run = 1; run <= MIN_RUNS; run++) {
    const folder = join(ROOT, "report", `run-${run}`);
    const args = ["--import", "tsx", "scripts/start.ts", "--reference", "--out", folder];
    if (only !== undefined) args.push("--only", only);
    const [status] = await once(
      spawn(process.execPath, args, { cwd: ROOT, stdio: "inherit" }),
      "exit",
    );
    if (status !== 0) return undefined;
    files.push(join(folder, "results.json"));
  }
  return files;
}

async function publish({ from, only }: Values<typeof OPTIONS>, output: Output): Promise<number> {
  const names = only?.split(",").flatMap(rowsCalled);
  const files = from?.split(",") ?? (await measure(names?.join()));
  if (files === undefined) {
    output.err("Nothing was published.\n");
    return 1;
  }
  const runs = files.map(readSavedRun).map(({ file: _file, ...run }): ResultSet => run);
  const needed = names?.filter((name) => name.includes("/")) ?? rowsIn(REFERENCE);
  const exact = SUITES.filter(({ rounds }) => rounds === 1).map(({ name }) => name);
  const given = runs.length === 1 && runs[0]?.runs !== undefined ? runs[0] : undefined;
  // A published run may predate some of the rows.
  const objections = new Set([
    ...runs.flatMap((run) => objectionsTo(run, given === undefined ? needed : [], exact)),
    ...(given === undefined ? objectionsToPooling(runs) : []),
    ...(only === undefined
      ? []
      : runs.flatMap((run) => objectionsToUpdate(readReferenceRun(), run))),
  ]);
  if (objections.size > 0) {
    output.err(`Nothing was published: ${[...objections].join("; ")}.\n`);
    return 1;
  }
  const measured = given ?? pooled(runs);
  const command = `npm run reference -- --only ${only}`;
  await writePages(
    judgedAgain(only === undefined ? measured : updated(readReferenceRun(), measured, command)),
  );
  for (const notice of measured.notices) output.err(`Warning: ${notice}\n`);
  output.out(`Wrote ${REFERENCE_RUN}, and the figures in README.md and docs.\n`);
  return 0;
}

async function writePages(results: ResultSet): Promise<void> {
  await writeFile(join(ROOT, REFERENCE_RUN), recordsOnLines(results));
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

await runAndExitIfMain(import.meta.url, (args, terminal) =>
  runCommand({ name: "reference", help: HELP, options: OPTIONS }, args, terminal, (values) =>
    publish(values, terminal),
  ),
);

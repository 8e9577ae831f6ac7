/** `npm run reference`: replaces the published figures with those of a new run. */

import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gatherMaterial } from "../site/material.ts";
import { paperOf } from "../site/paper/paper.ts";
import { writeMarkdown } from "../site/report.ts";
import { runCommand, runIfMain } from "../src/cli/command-line.ts";
import type { Output } from "../src/measure/display.ts";
import type { ResultSet } from "../src/measure/results.ts";
import { ROOT } from "../src/tools/root.ts";
import { objectionsTo, withFigures } from "./report/figures.ts";
import { withHeadlines } from "./report/readme.ts";
import { start } from "./start.ts";
import { SUITES } from "./suites.ts";

const HELP = `usage: npm run reference -- [--from FILE]

Runs npm start -- --reference, then writes site/reference-run.json, the paper in docs, and the figures in
README.md and docs/benchmarks.md. Use an idle machine.

  --from  take the results.json of an earlier such run instead of measuring
  --help  show this help
`;

async function publish(from: string | undefined, output: Output): Promise<number> {
  const folder = join(ROOT, "report");
  const status = from === undefined ? await start(["--reference", "--out", folder], output) : 0;
  if (status !== 0) {
    output.err("Nothing was published.\n");
    return status;
  }
  const json = await readFile(from ?? join(folder, "results.json"), "utf8");
  const results = JSON.parse(json) as ResultSet;
  const needed = SUITES.flatMap(({ name, brief, reference = [] }) =>
    [...Object.keys(brief), ...reference].map((row) => `${name}/${row}`),
  );
  const objections = objectionsTo(results, needed);
  if (objections.length > 0) {
    output.err(`The run was not published: ${objections.join("; ")}.\n`);
    return 1;
  }
  for (const [path, rewrite] of [
    ["docs/benchmarks.md", withFigures],
    ["README.md", withHeadlines],
  ] as const)
    await writeFile(join(ROOT, path), rewrite(await readFile(join(ROOT, path), "utf8"), results));
  await writeMarkdown(
    join(ROOT, "docs"),
    paperOf(await gatherMaterial(results), "benchmarks.md#reference-run"),
  );
  const file = join(ROOT, "site", "reference-run.json");
  await writeFile(file, json);
  const biome = fileURLToPath(import.meta.resolve("@biomejs/biome/bin/biome"));
  execFileSync(process.execPath, [biome, "format", "--write", file], { cwd: ROOT });
  output.out(
    "Wrote site/reference-run.json, docs/paper.md, docs/charts, docs/benchmarks.md and README.md.\n",
  );
  return 0;
}

await runIfMain(import.meta.url, (args, terminal) =>
  runCommand(
    { name: "reference", help: HELP, options: { from: "string" } },
    args,
    terminal,
    ({ from }) => publish(from, terminal),
  ),
);

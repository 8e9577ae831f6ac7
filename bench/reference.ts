/** `npm run reference`: replaces the published figures with those of a complete run of `npm start`. */

import { execFileSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { terminalOf } from "../src/cli/terminal.ts";
import type { ResultSet } from "../src/measure/results.ts";
import { ROOT } from "../src/tools/root.ts";
import { readValues, runCommand } from "./harness/command-line.ts";
import { objectionsTo, withFigures } from "./report/figures.ts";
import { start } from "./start.ts";
import { SUITES } from "./suites.ts";

const USAGE = `usage: npm run reference -- [--from FILE]

Runs npm start, then writes site/reference-run.json and the figures in docs/benchmarks.md. Use an idle machine.

  --from  take the results.json of an earlier run instead of measuring
  --help  show this help`;

await runCommand(USAGE, async () => {
  const { from } = readValues({ from: { type: "string" } }, USAGE);
  const folder = join(ROOT, "report");
  if (from === undefined) process.exitCode = await start(["--out", folder], terminalOf(process));
  if (process.exitCode) return console.error("Nothing was published.");
  const json = await readFile(from ?? join(folder, "results.json"), "utf8");
  const results = JSON.parse(json) as ResultSet;
  const needed = SUITES.flatMap(({ name, brief }) =>
    Object.keys(brief).map((row) => `${name}/${row}`),
  );
  const objections = objectionsTo(results, needed);
  if (objections.length > 0) {
    process.exitCode = 1;
    return console.error(`The run was not published: ${objections.join("; ")}.`);
  }
  const page = join(ROOT, "docs", "benchmarks.md");
  await writeFile(page, withFigures(await readFile(page, "utf8"), results));
  const file = join(ROOT, "site", "reference-run.json");
  await writeFile(file, json);
  const biome = fileURLToPath(import.meta.resolve("@biomejs/biome/bin/biome"));
  execFileSync(process.execPath, [biome, "format", "--write", file], { cwd: ROOT });
  console.log("Wrote site/reference-run.json and docs/benchmarks.md.");
});

// `npm run conformance`: runs the tests named after Go's own programs and tests. For each Go test, it prints whether
// our ports of it pass ("hold") with each kind of goroutine, or why it does not apply. Exits with 0 if all of them
// hold. `-- --report FILE` evaluates an existing JSON report of vitest instead of running the tests, and leaves out the
// sections whose folder that run has left out.

import { existsSync } from "node:fs";
import { mkdtempDisposable, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, relative, resolve, sep } from "node:path";
import type { JsonTestResults } from "vitest/node";
import { readArguments } from "../src/tools/cli/command-line.ts";
import { sections } from "../test/conformance/manifest.ts";
import { type Line, scoreSection, type TestResult } from "../test/conformance/score.ts";
import { goVersion } from "../test/differential/toolchain.ts";
import { runCommand } from "./command.ts";

/** Runs the tests and returns vitest's JSON report. */
async function runTests(): Promise<string> {
  await using temporary = await mkdtempDisposable(join(tmpdir(), "goroutine-kit-conformance-"));
  const report = join(temporary.path, "report.json");
  const folders = [...new Set(sections.map(({ folder }) => folder)), "differential"];
  const { passed, output } = await runCommand([
    ...["vitest", "run", "--reporter=dot", "--reporter=json", `--outputFile.json=${report}`],
    ...folders.map((folder) => `test/${folder}/`),
  ]);
  if (!passed) console.log(output.trimEnd());
  return await readFile(report, "utf8");
}

function resultsOf({ testResults }: JsonTestResults): TestResult[] {
  return testResults.flatMap(({ name, assertionResults }) => {
    const file = relative(resolve("test"), name).split(sep).join("/");
    return assertionResults.map(({ ancestorTitles, title, status }) => ({
      file,
      titles: [...ancestorTitles, title],
      passed: status === "passed",
    }));
  });
}

const columns = ["async", "generator", "mixture", "shared", "threads", "other"] as const;
const nameWidth = 56;

function row(name: string, cells: readonly string[]): string {
  return `${name.padEnd(nameWidth)}${cells.map((cell) => cell.padEnd(11)).join("")}`.trimEnd();
}

function lineText({ name, holds, verdicts }: Line): string {
  const text = row(
    `  ${name}`,
    columns.map((column) => verdicts[column]),
  );
  return holds ? text : `${text}  <- does not hold`;
}

/** Prints the results of the tests that compare random programs with Go. Returns false if one has failed. */
function reportDifferential(results: readonly TestResult[], version: string | undefined): boolean {
  const tests = results.filter(({ file }) => file.startsWith("differential/"));
  const failed = tests.filter(({ passed }) => !passed);
  const holds = tests.length > 0 && failed.length === 0;
  console.log(`Differential: ${tests.length - failed.length} of ${tests.length} tests pass`);
  for (const { titles } of failed) console.log(`  FAIL ${titles.join(": ")}`);
  console.log(
    version === undefined
      ? "  not run: the comparison with Go itself, because Go is not installed"
      : `  compared with ${version}`,
  );
  return holds;
}

const { report } = await readArguments(
  {
    name: "conformance",
    help: "usage: npm run conformance -- [--report FILE]\n",
    options: { report: "string" },
  },
  (values) => values,
);
const text = report === undefined ? await runTests() : await readFile(report, "utf8");
const results = resultsOf(JSON.parse(text) as JsonTestResults);
let [held, all, notApplicable] = [0, 0, 0];
const wasLeftOut = (folder: string): boolean =>
  report !== undefined &&
  existsSync(join("test", folder)) &&
  !results.some(({ file }) => file.startsWith(`${folder}/`));
for (const section of sections.filter(({ folder }) => !wasLeftOut(folder))) {
  console.log(row(section.title, all === 0 ? columns : []));
  for (const line of scoreSection(section, results)) {
    console.log(lineText(line));
    all++;
    if (line.holds) held++;
  }
  for (const [kind, names] of Object.entries(section.except ?? {})) {
    for (const [name, reason] of Object.entries(names)) {
      console.log(`  ${name}: not in the column "${kind}": ${reason}`);
    }
  }
  for (const [name, reason] of Object.entries(section.notApplicable)) {
    console.log(`  ${name}: does not apply: ${reason}`);
    notApplicable++;
  }
}
// A report of `npm test` lacks the random programs, which belong to the long tests.
const hasPrograms =
  report === undefined || results.some(({ file }) => file.startsWith("differential/differential."));
const differential = !hasPrograms || reportDifferential(results, await goVersion());

console.log();
console.log(`${held} of ${all} names hold, ${notApplicable} do not apply`);
process.exitCode = all > 0 && held === all && differential ? 0 : 1;

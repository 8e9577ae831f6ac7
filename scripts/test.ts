// `npm test` runs the product's tests, which need only Node. `npm run test:long` runs the long checks. Either takes
// the names of stages, as in `npm test -- lint types`, and then runs only these and those they need. It also takes test
// files or folders, and then runs all of their tests, including the slow ones. If a stage fails,
// the others still run. In the total, each vitest test and each other stage counts as one.
//
// Invariant: in CI, a long check that could not run has failed.

import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { REFERENCE } from "../bench/presets.ts";
import { suitesOf } from "../bench/suites.ts";
import { rowNames } from "../src/tools/benchmark/suite.ts";
import { readArguments, UnknownNameError, UsageError } from "../src/tools/cli/command-line.ts";
import type { Part } from "../test/selection.ts";
import { type Command, isCi, runCommand } from "./command.ts";
import { notRun, type Outcome, runFiles, runPart, vitestLimitMs } from "./vitest.ts";

interface Stage {
  readonly name: string;
  readonly run: () => Promise<Outcome>;
  /** The stage whose results this one uses. */
  readonly needs?: string;
  /** Whether it keeps all cores busy, and so runs alone. The others run two at a time. */
  readonly isAlone?: boolean;
}

const scratch = mkdtempSync(join(tmpdir(), "goroutine-kit-test-"));
process.once("exit", () => rmSync(scratch, { recursive: true, force: true }));

const { name, version, scripts } = JSON.parse(readFileSync("package.json", "utf8")) as {
  name: string;
  version: string;
  scripts: Record<string, string>;
};
/** The package as it would be published. */
const tarball = join(scratch, `${name}-${version}.tgz`);
/** The file with the results of a run of vitest. */
const reportOf = (run: Part | "files"): string => join(scratch, `${run}.json`);

/** The comparison runs all programs of its suites, so one row is enough to test the command of each. */
const oneRow = new Map(
  suitesOf(REFERENCE).map((suite) => [`bench:${suite.name}`, ["--only", rowNames(suite)[0] ?? ""]]),
).set("bench:against", [
  "--only",
  "await/ping-pong,await/wake-1000,threading/memory,select-context,context,p-map,explore,require,parallel/await/start",
]);

const quickStages: readonly Stage[] = [
  { name: "tests", isAlone: true, run: testsOf("quick") },
  {
    name: "conformance",
    needs: "tests",
    run: each(["npm", "run", "conformance", "--", "--report", reportOf("quick")]),
  },
];

const longStages: readonly Stage[] = [
  // Does not build if dist is current, as it is after an install. Some long tests copy dist.
  { name: "build", run: each(["npm", "pack", "--pack-destination", scratch]) },
  // Beside the light stages, since on an overloaded machine a fake clock can overtake the goroutines.
  {
    name: "package",
    needs: "build",
    run: each(
      ["publint", "--strict", tarball],
      ["attw", tarball, "--no-emoji"],
      ["npm", "run", "test:package", "--", "--quick", "--package", tarball],
      ["npm", "run", "test:package", "--", "--package", tarball, "clients", "typescript 5.2"],
      ["npm", "run", "test:package", "--", "--package", tarball, "jest", "sinon"],
    ),
  },
  { name: "format", run: each(["biome", "ci", "--colors=off", "."]) },
  { name: "lint", run: each(["oxlint"]) },
  { name: "types", run: each(["tsc"]) },
  { name: "api", run: each(["npm", "run", "api", "--", "--check"]) },
  {
    name: "benchmarks",
    // In order, since they build into the same folder.
    run: each(
      ["npm", "run", "comparison"],
      ...Object.keys(scripts)
        .filter((script) => script.startsWith("bench:"))
        .map((script) => ["npm", "run", script, "--", "--smoke", ...(oneRow.get(script) ?? [])]),
    ),
  },
  {
    name: "commands",
    run: each(
      ["npm", "run", "docs"],
      ["npm", "run", "metrics", "--", "src/csp"],
      ["npm", "run", "simulate", "--", "--seeds", "100", "--from", "1000"],
    ),
  },
  { name: "unused", run: each(["knip"]) },
  {
    name: "releases",
    needs: "build",
    run: eachWithin(vitestLimitMs, [
      ["npm", "run", "test:releases", "--", "--changed", "--package", tarball],
    ]),
  },
  { name: "slow-platform-tests", isAlone: true, run: testsOf("slow-platform") },
  { name: "slow-tests", isAlone: true, run: testsOf("slow") },
  { name: "long-tests", needs: "build", isAlone: true, run: testsOf("long") },
  {
    name: "long-conformance",
    needs: "long-tests",
    run: each(["npm", "run", "conformance", "--", "--report", reportOf("long")]),
  },
];

/** These run only if they are named. */
const optionalStages: readonly Stage[] = [{ name: "exhaustive-tests", run: testsOf("exhaustive") }];

const stages = [...quickStages, ...longStages, ...optionalStages];

/** Former names of stages. */
const aliases = new Map([
  ["house", "tests"],
  ["unit", "tests"],
  ["seeds", "long-tests"],
  ["examples", "long-tests"],
]);

/**
 * Runs all commands in order, even if some fail. The stage passes if all pass. It fails if there are no
 * commands, since a check that finds nothing to check is broken.
 */
function each(...commands: readonly Command[]): () => Promise<Outcome> {
  return eachWithin(undefined, commands);
}

/** As `each`, with another time limit for each command. */
function eachWithin(
  limitMs: number | undefined,
  commands: readonly Command[],
): () => Promise<Outcome> {
  return async () => {
    let failure = commands.length === 0 ? "found nothing to run" : "";
    let all = "";
    for (const command of commands) {
      const { passed, output } = await runCommand(command, process.cwd(), limitMs);
      all += `${output}\n`;
      if (!passed || (isCi && notRun(output) !== ""))
        failure += `$ ${command.join(" ")}\n${output}\n`;
    }
    return failure === ""
      ? { passed: 1, failed: 0, skipped: 0, output: all }
      : { passed: 0, failed: 1, skipped: 0, output: failure };
  };
}

/** Returns the function that runs a part of the tests. */
function testsOf(part: Part): () => Promise<Outcome> {
  return () => runPart(part, reportOf(part));
}

/** Returns the stages with these names and those they need, and a stage for the names that are paths. */
function select(names: readonly string[]): readonly Stage[] {
  const others = names.filter((name) => !stages.some((stage) => stage.name === name));
  const paths = others.map(pathOf);
  const files =
    paths.length === 0
      ? []
      : [{ name: others.join(" "), run: () => runFiles(paths, reportOf("files")) }];
  const needed = stages.flatMap(({ name, needs }) => (names.includes(name) ? [name, needs] : []));
  return [...files, ...stages.filter((stage) => needed.includes(stage.name))];
}

/** Finds a test file or folder, relative to the folder in which npm was started or to the root. */
function pathOf(name: string): string {
  const path = [resolve(process.env["INIT_CWD"] ?? ".", name), resolve(name)].find((each) =>
    existsSync(each),
  );
  if (path === undefined) {
    const known = stages.map((stage) => stage.name);
    throw new UnknownNameError(`unknown stage or test file ${name}`, name, known);
  }
  const isFolder = statSync(path).isDirectory();
  const files = isFolder ? readdirSync(path, { recursive: true, encoding: "utf8" }) : [path];
  if (!files.some((file) => file.endsWith(".test.ts")))
    throw new UsageError(`${name} contains no tests; name a *.test.ts file, or a folder in test`);
  // Vitest matches by prefix, so test/runtime would select test/runtimes too.
  return isFolder ? `${path}/` : path;
}

const selected = await readArguments(
  {
    name: "test",
    help: "usage: npm test -- [--long] [STAGE | FILE | FOLDER ...]\n",
    options: { long: "boolean" },
    positionals: true,
  },
  ({ long }, names) => {
    if (names.length === 0) return long ? longStages : quickStages;
    return select(names.map((name) => aliases.get(name) ?? name));
  },
);

function describeCounts({ passed, failed, skipped }: Omit<Outcome, "output">): string {
  return `${passed} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`;
}

const total = { passed: 0, failed: 0, skipped: 0 };
/** The stages started so far, as promises that resolve when they end. */
const ended = new Map<string, Promise<void>>();

async function runStage({ name, run, needs }: Stage): Promise<void> {
  if (needs !== undefined) await ended.get(needs);
  const begun = performance.now();
  const outcome = await run();
  const seconds = ((performance.now() - begun) / 1000).toFixed(1);
  const verdict = outcome.failed === 0 ? "ok    " : "FAILED";
  const counts = outcome.passed + outcome.failed > 1 ? `, ${describeCounts(outcome)}` : "";
  console.log(`${verdict} ${name}, ${seconds} s${counts}`);
  const shown = outcome.failed > 0 ? outcome.output.trimEnd() : notRun(outcome.output);
  if (shown !== "") console.log(shown.replace(/^/gm, "    "));
  total.passed += outcome.passed;
  total.failed += outcome.failed;
  total.skipped += outcome.skipped;
}

const running = new Set<Promise<void>>();
for (const stage of selected) {
  const lanes = stage.isAlone ? 1 : Math.min(availableParallelism(), 2);
  while (running.size >= lanes) await Promise.race(running);
  const run = runStage(stage).finally(() => running.delete(run));
  running.add(run);
  ended.set(stage.name, run);
  if (stage.isAlone) await run;
}
await Promise.all(running);

console.log();
console.log(describeCounts(total));
process.exitCode = total.failed === 0 ? 0 : 1;

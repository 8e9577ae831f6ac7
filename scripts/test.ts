// `npm test` runs the product's tests, which need only Node. `npm run test:long` runs all other checks. Either takes
// the names of stages, as in `npm test -- lint types`, and then runs only these and those they need. If a stage fails,
// the others still run. In the total, each vitest test and each other stage counts as one.
//
// Invariants in CI:
// - A long check that could not run has failed.
// - The product's tests have failed if they print a warning or a traceback, which a newcomer would take for a fault.

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { SUITES } from "../bench/suites.ts";
import { readArguments, UsageError } from "../src/cli/command-line.ts";
import { type Command, isCi, runCommand } from "./command.ts";

/** The counts of a stage, and its output. */
interface Outcome {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  readonly output: string;
}

/** The two parts of the tests; see test/selection.ts. */
type Mode = "quick" | "long";

interface Stage {
  readonly name: string;
  readonly run: () => Promise<Outcome>;
  /** The stage whose results this one uses. */
  readonly needs?: string;
}

/** Enough time for all vitest tests on a busy machine. */
const vitestLimitMs = 30 * 60_000;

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
const reportOf = (mode: Mode) => join(scratch, `${mode}.json`);

/** The comparison runs all programs of its suites, so one row is enough to test the command of each. */
const oneRow = new Map(
  SUITES.map(({ name: suite, rows: [row = ""] }) => [`bench:${suite}`, ["--only", row]]),
).set("bench:against", [
  "--only",
  "await/ping-pong,await/wake-1000,threading/memory,select-context,context,p-map,explore,require,parallel/await/start",
]);

const quickStages: readonly Stage[] = [
  { name: "tests", run: () => runVitest("quick") },
  {
    name: "conformance",
    needs: "tests",
    run: each(["npm", "run", "conformance", "--", "--report", reportOf("quick")]),
  },
];

const longStages: readonly Stage[] = [
  // First, since it takes longest.
  { name: "long-tests", run: () => runVitest("long") },
  { name: "format", run: each(["biome", "ci", "--colors=off", "."]) },
  { name: "lint", run: each(["oxlint"]) },
  { name: "types", run: each(["tsc"]) },
  { name: "api", run: each(["npm", "run", "api", "--", "--check"]) },
  { name: "build", run: each(["npm", "pack", "--pack-destination", scratch]) },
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
    name: "package",
    needs: "build",
    run: each(
      ["publint", "--strict", tarball],
      ["attw", tarball, "--no-emoji"],
      ["npm", "run", "test:package", "--", "--quick", "--package", tarball],
      ["npm", "run", "test:package", "--", "--package", tarball, "clients"],
    ),
  },
  {
    name: "releases",
    needs: "build",
    run: eachWithin(vitestLimitMs, [
      ["npm", "run", "test:releases", "--", "--changed", "--package", tarball],
    ]),
  },
  {
    name: "long-conformance",
    needs: "long-tests",
    run: each(["npm", "run", "conformance", "--", "--report", reportOf("long")]),
  },
];

const stages = [...quickStages, ...longStages];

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

/** A warning of Node, a line of a stack trace, or vitest's heading for what a test has logged as an error. */
const NOISE = /^(?:\(node:\d+\) | {4}at |stderr \| ).*/m;

interface VitestReport {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly numPendingTests: number;
  readonly numTodoTests: number;
}

/**
 * Runs vitest, shows its progress, and takes the counts from its JSON report. A run that
 * fails without a failed test, because of a file that does not load, an uncaught error or no tests at all,
 * counts as one failure.
 */
async function runVitest(mode: Mode): Promise<Outcome> {
  const report = reportOf(mode);
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
  const { passed, output } = await runCommand(
    ["vitest", "run", "--mode", mode, ...reporters],
    process.cwd(),
    vitestLimitMs,
    (text) => process.stdout.write(text),
  );
  const results = await readFile(report, "utf8").then(
    (text) => JSON.parse(text) as VitestReport,
    () => undefined,
  );
  const noise = isCi && mode === "quick" && passed ? NOISE.exec(output)?.[0] : undefined;
  const failed = Math.max(results?.numFailedTests ?? 1, passed && noise === undefined ? 0 : 1);
  const skipped = (results?.numPendingTests ?? 0) + (results?.numTodoTests ?? 0);
  const counts =
    isCi && mode === "long" ? { failed: failed + skipped, skipped: 0 } : { failed, skipped };
  const reasons = [notRun(output)];
  if (counts.failed > failed)
    reasons.push(`${skipped} tests could not run, which in CI is a failure`);
  if (noise !== undefined)
    reasons.push(`a test has printed this, which in CI is a failure: ${noise}`);
  return { passed: results?.numPassedTests ?? 0, ...counts, output: reasons.join("\n") };
}

/** Returns the stages with these names and those they need. */
function select(names: readonly string[]): readonly Stage[] {
  const unknown = names.filter((name) => !stages.some((stage) => stage.name === name));
  if (unknown.length > 0) {
    const known = stages.map((stage) => stage.name).join(", ");
    throw new UsageError(`unknown stage ${unknown.join(", ")}; choose from ${known}`);
  }
  const needed = stages.flatMap(({ name, needs }) => (names.includes(name) ? [name, needs] : []));
  return stages.filter((stage) => needed.includes(stage.name));
}

const selected = await readArguments(
  {
    name: "test",
    help: "usage: npm test -- [--long] [STAGE ...]\n",
    options: { long: "boolean" },
    positionals: true,
  },
  ({ long }, names) => {
    if (names.length === 0) return long ? longStages : quickStages;
    return select(names.map((name) => aliases.get(name) ?? name));
  },
);

/** Returns the lines of output about checks that could not run here. */
function notRun(output: string): string {
  return output
    .split("\n")
    .filter((line) => /^\s*not run: /.test(line))
    .join("\n");
}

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
  while (running.size >= Math.min(availableParallelism(), 2)) await Promise.race(running);
  const run = runStage(stage).finally(() => running.delete(run));
  running.add(run);
  ended.set(stage.name, run);
}
await Promise.all(running);

console.log();
console.log(describeCounts(total));
process.exitCode = total.failed === 0 ? 0 : 1;

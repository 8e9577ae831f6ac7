// Runs vitest for `npm test`, and counts its results.
//
// Invariants:
// - A run that fails without a failed test, because of a file that does not load, an uncaught error or no tests at all,
//   counts as one failure.
// - The tests are divided into parts, such as quick and long (test/selection.ts). A test that belongs to another part
//   is not counted. If that part would not find it, this run fails.
// - In CI, a long test that could not run has failed. The other parts have failed if they print a warning or a stack
//   trace, which a newcomer would take for a fault.

import { readFile } from "node:fs/promises";
import { relative, sep } from "node:path";
import type { JsonTestResults } from "vitest/node";
import { hasTestsOf, isLongPart, PARTS, type Part, partOf } from "../test/selection.ts";
import { isCi, runCommand } from "./command.ts";

/** The counts of a stage, and its output. */
export interface Outcome {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
  readonly output: string;
}

export interface TestResult {
  /** The path from the root. */
  readonly file: string;
  readonly status: string;
  readonly tags: readonly string[];
}

export interface Run {
  readonly passed: boolean;
  readonly output: string;
  readonly tests: readonly TestResult[];
}

/** Enough time for all vitest tests on a slow, busy machine. */
const vitestLimitMs = 120 * 60_000;

/** A warning of Node, a line of a stack trace, or vitest's heading for what a test has logged as an error. */
const NOISE = /^(?:\(node:\d+\) | {4}at |stderr \| ).*/m;

/** Runs one part of the tests, and writes vitest's JSON report to the file `report`. */
export async function runPart(part: Part, report: string): Promise<Outcome> {
  return judgePart(part, await runVitest(PARTS[part], report), isCi);
}

/** Runs every test in these files and folders. */
export async function runFiles(paths: readonly string[], report: string): Promise<Outcome> {
  return count(await runVitest(paths, report), []);
}

/** Counts the results of a part. `isStrict` applies the rules of CI. */
export function judgePart(part: Part, run: Run, isStrict: boolean): Outcome {
  const tests: TestResult[] = [];
  const faults = new Set<string>();
  for (const test of run.tests) {
    const own = partOf(test.file, test.tags);
    if (own === part) tests.push(test);
    else if (!hasTestsOf(own, test.file))
      faults.add(`${test.file} has a test that would never run: write tags: "${own}" in that file`);
  }
  const noise =
    isStrict && !isLongPart(part) && run.passed ? NOISE.exec(run.output)?.[0] : undefined;
  if (noise !== undefined)
    faults.add(`a test has printed this, which in CI is a failure: ${noise}`);
  const outcome = count({ ...run, tests }, [...faults]);
  const { passed, failed, skipped, output } = outcome;
  if (!isStrict || !isLongPart(part) || skipped === 0) return outcome;
  const reason = `${skipped} tests could not run, which in CI is a failure`;
  return { passed, failed: failed + skipped, skipped: 0, output: `${output}\n${reason}` };
}

function count(run: Run, faults: readonly string[]): Outcome {
  const passed = run.tests.filter(({ status }) => status === "passed").length;
  const failed = run.tests.filter(({ status }) => status === "failed").length;
  const isSound = run.passed && run.tests.length > 0 && faults.length === 0;
  return {
    passed,
    failed: Math.max(failed, isSound ? 0 : 1),
    skipped: run.tests.length - passed - failed,
    output: [notRun(run.output), ...faults].join("\n"),
  };
}

/** Runs vitest and shows its progress. */
async function runVitest(args: readonly string[], report: string): Promise<Run> {
  const reporters = ["--reporter=default", "--reporter=json", `--outputFile.json=${report}`];
  const { passed, output } = await runCommand(
    ["vitest", "run", ...reporters, ...args],
    process.cwd(),
    vitestLimitMs,
    (text) => process.stdout.write(text),
  );
  const files = await readFile(report, "utf8").then(
    (text) => (JSON.parse(text) as JsonTestResults).testResults,
    () => [],
  );
  const tests = files.flatMap(({ name, assertionResults }) => {
    const file = relative(process.cwd(), name).replaceAll(sep, "/");
    return assertionResults.map(({ status, tags }) => ({ file, status, tags }));
  });
  return { passed, output, tests };
}

/** Returns the lines of output about checks that could not run here. */
export function notRun(output: string): string {
  return output
    .split("\n")
    .filter((line) => /^\s*not run: /.test(line))
    .join("\n");
}

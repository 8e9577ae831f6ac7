/**
 * `metrics`: prints the length and complexity of source files, as a table or as JSON. Versions of the same program are
 * shown side by side, such as an example in each of its languages, or the two Rafts. Exit status: 0, done; 1, a source
 * cannot be measured; 2, invalid arguments.
 */

import { existsSync } from "node:fs";
import { allExamples, type Comparison, compare } from "../metrics/comparison.ts";
import { MetricsError } from "../metrics/errors.ts";
import { openMeasurer } from "../metrics/measure.ts";
import { groupsUnder, pairedGroups, type SourceGroup } from "../metrics/sources.ts";
import { renderComparisons, renderFunctions } from "../metrics/table.ts";
import {
  jsonText,
  type Output,
  runCommand,
  runIfMain,
  UsageError,
  type Values,
} from "./command-line.ts";

const HELP = `usage: goroutine-kit metrics [--json | --functions] [path ...]

Measures the length (lines, tokens) and complexity (cyclomatic, cognitive,
nesting) of TypeScript, Go and Python sources, and shows corresponding sources
side by side. A path is a file or a folder; the default is the folder "examples"
and, in a clone, the two Raft implementations.

Needs a parser that the package does not install:

  npm install --save-dev web-tree-sitter @vscode/tree-sitter-wasm

  --functions  print a row for each function instead of each file
  --json       print all metrics as JSON, including those of each function
  --help       show this help
`;

const command = {
  name: "metrics",
  help: HELP,
  options: { json: "boolean", functions: "boolean" },
  positionals: true,
  isFailure: (error: Error) => error instanceof MetricsError,
} as const;

/**
 * Runs the command and returns its exit status. Paths are relative to the working directory. Rejects only on an
 * internal error.
 */
export function metrics(args: readonly string[], output: Output): Promise<number> {
  return runCommand(command, args, output, async (values, paths) => {
    if (values.json && values.functions)
      throw new UsageError("--functions is not needed with --json, which includes each function");
    output.out(render(await measured(paths), values));
    return 0;
  });
}

async function measured(paths: readonly string[]): Promise<Comparison[]> {
  const groups = paths.length === 0 ? usualGroups() : groupsUnder(paths);
  const comparisons = await compare(groups, await openMeasurer());
  const sumOfExamples = allExamples(comparisons);
  return sumOfExamples === undefined ? comparisons : [...comparisons, sumOfExamples];
}

/** Returns what is measured if no path is given: the examples and, in a clone of this repository, the two Rafts. */
function usualGroups(): SourceGroup[] {
  const rafts = pairedGroups("src/raft/csp", "src/raft/threads");
  // If there are Rafts to measure, the examples may be missing. Otherwise `groupsUnder` reports their absence.
  if (rafts.length > 0 && !existsSync("examples")) return rafts;
  return [...groupsUnder(["examples"]), ...rafts];
}

function render(
  comparisons: readonly Comparison[],
  { json, functions }: Values<typeof command.options>,
): string {
  if (json) return jsonText({ comparisons });
  return functions ? renderFunctions(comparisons) : renderComparisons(comparisons);
}

await runIfMain(import.meta, metrics);

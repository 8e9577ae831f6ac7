/**
 * `metrics`: prints the length and complexity of corresponding sources, as a table or as JSON. Exit status: 0, done;
 * 1, a source cannot be measured; 2, invalid arguments.
 */

import { existsSync } from "node:fs";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { allExamples, type Comparison, compare } from "../metrics/comparison.ts";
import {
  GrammarMissingError,
  NothingToMeasureError,
  SourceMissingError,
  SourceSyntaxError,
  UnknownLanguageError,
} from "../metrics/errors.ts";
import { openMeasurer } from "../metrics/measure.ts";
import { groupsUnder, type SourceGroup, twinGroups } from "../metrics/sources.ts";
import { renderComparisons, renderFunctions } from "../metrics/table.ts";

const HELP = `usage: goroutine-kit metrics [--json | --functions] [path ...]

Measures the length (lines, tokens) and complexity (cyclomatic, cognitive, nesting) of TypeScript, Go
and Python sources, and shows corresponding sources side by side. A path is a file or a folder; the
default is the folder "examples" and, in a clone, the two Raft implementations.

Needs a parser that the package does not install: npm install --save-dev web-tree-sitter @vscode/tree-sitter-wasm

  --functions  print a row for each function instead of each file
  --json       print all metrics as JSON, including those of each function
  --help       show this help
`;

/** The output streams. */
export interface Output {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

/**
 * Runs the command and returns its exit status. Paths are relative to the working directory. Rejects only on an
 * internal error.
 */
export async function metrics(args: readonly string[], { out, err }: Output): Promise<number> {
  const options = readArguments(args);
  if ("fault" in options) {
    err(`metrics: ${options.fault}\n\n${HELP}`);
    return 2;
  }
  if (options.help) {
    out(HELP);
    return 0;
  }
  try {
    out(render(await measured(options.paths), options));
    return 0;
  } catch (error) {
    if (!isAboutSources(error)) throw error;
    err(`metrics: ${error.message}\n`);
    return 1;
  }
}

interface Options {
  readonly help: boolean;
  readonly json: boolean;
  readonly functions: boolean;
  readonly paths: readonly string[];
}

function readArguments(args: readonly string[]): Options | { readonly fault: string } {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        help: { type: "boolean", default: false },
        json: { type: "boolean", default: false },
        functions: { type: "boolean", default: false },
      },
    });
    if (values.json && values.functions)
      return { fault: "--functions is not needed with --json, which includes each function" };
    return { ...values, paths: positionals };
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return { fault: error.message };
  }
}

async function measured(paths: readonly string[]): Promise<Comparison[]> {
  const groups = paths.length === 0 ? usualGroups() : groupsUnder(paths);
  const comparisons = await compare(groups, await openMeasurer());
  const together = allExamples(comparisons);
  return together === undefined ? comparisons : [...comparisons, together];
}

function usualGroups(): SourceGroup[] {
  const twins = twinGroups("src/raft/csp", "src/raft/threads");
  // Without twins, report the missing examples.
  if (twins.length > 0 && !existsSync("examples")) return twins;
  return [...groupsUnder(["examples"]), ...twins];
}

function render(comparisons: readonly Comparison[], { json, functions }: Options): string {
  if (json) return `${JSON.stringify({ comparisons }, null, 2)}\n`;
  return functions ? renderFunctions(comparisons) : renderComparisons(comparisons);
}

function isAboutSources(error: unknown): error is Error {
  return [
    GrammarMissingError,
    NothingToMeasureError,
    SourceMissingError,
    SourceSyntaxError,
    UnknownLanguageError,
  ].some((kind) => error instanceof kind);
}

const program = process.argv[1];
if (program !== undefined && import.meta.url === pathToFileURL(program).href) {
  process.exitCode = await metrics(process.argv.slice(2), {
    out: (text) => process.stdout.write(text),
    err: (text) => process.stderr.write(text),
  });
}

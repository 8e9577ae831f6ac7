/**
 * `compare`, run by `npm start`: compares the programs on this machine, prints the results, and writes the report
 * with its charts and the paper. Exit status: 0, done; 1, a program gave a wrong answer; 2, invalid arguments; 130,
 * interrupted, with the results so far written.
 */

import { join, resolve } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { gatherMaterial } from "../site/material.ts";
import { writeReport } from "../site/report.ts";
import { comparisonOf, namesOf } from "../src/cli/compare/rounds/comparison.ts";
import type { ResultSet } from "../src/cli/compare/rounds/result-set.ts";
import type { Effort } from "../src/cli/compare/rounds/suite.ts";
import {
  MAX_CELLS,
  renderAnswered,
  renderBlocks,
  renderFailures,
  renderMissing,
  renderRight,
} from "../src/cli/compare/text/blocks.ts";
import { wrapText } from "../src/cli/examples/wrap.ts";
import { type Terminal, terminalOf } from "../src/cli/terminal.ts";
import { headlinesOf } from "./headlines.ts";
import { runShown } from "./report/progress.ts";
import { SUITES } from "./suites.ts";

const HELP = `usage: npm start -- [--quick | --full] [--all] [--only NAME,...] [--out FOLDER] [--json]

Compares goroutine-kit with other libraries, Go and Python on this machine: which is faster, and by how much?
Prints the answers and writes a report with all results as JSON, charts and the paper (paper.html, paper.md).
Takes about five minutes.

  --quick   run every program once on a small input to check its answer; takes half a minute, compares nothing
  --full    measure everything at full size; takes an hour or more
  --all     include variants of each program, such as trying an operation before waiting for it
  --only    measure only these suites or rows, for example channels,raft/commit-latency
  --out     the folder of the report; "report" by default
  --json    print the results as JSON to standard output, and everything else to standard error
  --help    show this help
`;

/** The terminal, and the signal that ends the run early. */
export type Output = Pick<Terminal, "out" | "err" | "isTerminal" | "width" | "interrupted">;

const STATUS_INTERRUPTED = 130;

/** Runs the command and returns its exit status. Rejects only on an internal error. */
export async function compare(args: readonly string[], output: Output): Promise<number> {
  const request = readArguments(args);
  if (request.kind === "fault") return refuse(request.fault, output);
  if (request.kind === "help") {
    output.out(HELP);
    return 0;
  }
  const names = namesOf("full", SUITES);
  const unknown = request.only?.filter((name) => !names.includes(name)) ?? [];
  if (unknown.length > 0) {
    const suites = names.filter((name) => !name.includes("/"));
    return refuse(
      `--only: unknown name ${unknown.join(", ")}; choose from ${suites.join(", ")}, or a row such as ${names[1] ?? ""}`,
      output,
    );
  }
  const measured = namesOf(request.effort, SUITES);
  const omitted = request.only?.filter((name) => !measured.includes(name)) ?? [];
  if (omitted.length > 0) {
    const fault = `a ${request.effort} run does not measure ${omitted.join(", ")}; use --full`;
    return refuse(`--only: ${fault}`, output);
  }
  const comparison = comparisonOf(
    {
      ...request,
      styles: request.all ? "all" : "usual",
      rounds: null,
      peers: null,
      signal: output.interrupted,
    },
    SUITES,
    headlinesOf,
  );
  const plain = plainLines(request, output);
  await runShown(comparison, output.interrupted, plain);
  return tell(comparison.results(), request, output);
}

interface Request {
  readonly kind: "run";
  readonly effort: Effort;
  readonly all: boolean;
  readonly only: readonly string[] | null;
  readonly folder: string;
  readonly json: boolean;
}

function readArguments(
  args: readonly string[],
): Request | { readonly kind: "help" } | { readonly kind: "fault"; readonly fault: string } {
  try {
    const { values } = parseArgs({
      args: [...args],
      options: {
        help: { type: "boolean", default: false },
        quick: { type: "boolean", default: false },
        full: { type: "boolean", default: false },
        all: { type: "boolean", default: false },
        only: { type: "string" },
        out: { type: "string", default: "report" },
        json: { type: "boolean", default: false },
      },
    });
    if (values.help) return { kind: "help" };
    if (values.quick && values.full)
      return { kind: "fault", fault: "--quick and --full cannot be combined" };
    return {
      kind: "run",
      effort: values.quick ? "quick" : values.full ? "full" : "brief",
      all: values.all,
      only: values.only?.split(",") ?? null,
      folder: resolve(values.out),
      json: values.json,
    };
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    return { kind: "fault", fault: error.message };
  }
}

function refuse(fault: string, { err }: Output): number {
  err(`compare: ${fault}\n\n${HELP}`);
  return 2;
}

/** With --json, progress goes to standard error. */
function plainLines({ json }: Request, { out, err, isTerminal }: Output) {
  if (json) return (line: string) => err(`${line}\n`);
  return isTerminal ? null : (line: string) => out(`${line}\n`);
}

/** Prints the results, writes the report, and returns the exit status. */
async function tell(results: ResultSet, request: Request, output: Output): Promise<number> {
  const say = request.json ? output.err : output.out;
  if (request.json) output.out(`${JSON.stringify(results, null, 2)}\n`);
  else say(`\n${textOf(results, request, output)}\n`);
  const failures = renderFailures(results);
  for (const line of failures) output.err(`${line}\n`);
  await writeReport(request.folder, await gatherMaterial(results));
  say(`\nReport: ${pathToFileURL(join(request.folder, "paper.html")).href}\n`);
  if (results.ended === "early") return STATUS_INTERRUPTED;
  return failures.length === 0 ? 0 : 1;
}

/** Notices first, then the results, then the headlines. */
function textOf(results: ResultSet, { all }: Request, { width }: Output): string {
  const isQuick = results.effort === "quick";
  const parts = [
    results.notices.join("\n"),
    results.ended === "early" ? "Ended early. These are the results so far." : "",
    isQuick ? renderRight(results) : renderBlocks(results, { width, eachLibrary: all }),
    isQuick ? "" : [renderAnswered(results), renderMissing(results)].filter(Boolean).join("\n"),
    results.headlines.join("\n"),
  ];
  return parts
    .filter((part) => part !== "")
    .join("\n\n")
    .split("\n")
    .map((line) => wrapText(line, Math.min(width, MAX_CELLS)))
    .join("\n");
}

const program = process.argv[1];
if (program !== undefined && import.meta.url === pathToFileURL(program).href) {
  process.exitCode = await compare(process.argv.slice(2), terminalOf(process));
}

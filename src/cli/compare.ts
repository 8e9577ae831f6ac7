/**
 * `compare`: measures the Raft written with goroutines against the one written with threads. Exit status: 0, done;
 * 1, a measurement failed; 2, invalid command line; 130, interrupted, with the results so far printed.
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { namesOf, runComparison } from "../measure/comparison.ts";
import { Display, type Output } from "../measure/display.ts";
import { USUAL } from "../measure/raft/rows.ts";
import { twinsSuite } from "../measure/raft/suite.ts";
import { twinsInWords } from "../measure/raft/twins.ts";
import { ROOT } from "../tools/root.ts";
import { runCommand, type Values, wholeNumber } from "./command-line.ts";
import { openHistory, saveRun } from "./run-history.ts";
import { RUN_OPTIONS, readRun } from "./run-options.ts";

const MAX_NODES = 101;
const MAX_CLIENTS = 10_000;

/** The time that a run plans for, and the time at which it is stopped. */
const BUDGET_MS = 53_000;
const LIMIT_MS = 58_000;

const HELP = `usage: goroutine-kit compare [--nodes N] [--clients N] [--disk] [--json] [--out FOLDER]
                             [--quick | --full] [--rounds N] [--only NAME,...]

Compares the Raft written with goroutines and the one written with threads on this machine: commits a second,
latency and failover, each as a ratio with its 95 % interval. Takes less than a minute.

  --nodes N     the size of the cluster, from 1 to ${MAX_NODES} (default ${USUAL.nodes})
  --clients N   the number of concurrent clients, from 1 to ${MAX_CLIENTS} (default ${USUAL.clients})
  --disk        keep the logs on disk, in a temporary folder within the working directory
  --json        print the results as JSON to standard output, and everything else to standard error
  --out FOLDER  also write the results to results.json in this folder
  --quick       run each cluster once to check its answers; compares nothing
  --full        measure for longer, with no time limit
  --rounds N    measure exactly N rounds, with no time limit
  --only        measure only raft/commit-throughput, raft/commit-latency or raft/failover
  --help        print this text

To compare channels, other libraries, Go and Python, and to get the paper, run npm start in a clone.
`;

const OPTIONS = { ...RUN_OPTIONS, nodes: "string", clients: "string", disk: "boolean" } as const;

/** Runs the command and returns its exit status. */
export function compare(args: readonly string[], output: Output): Promise<number> {
  const command = { name: "compare", help: HELP, options: OPTIONS };
  return runCommand(command, args, output, (values) => run(values, args, output));
}

async function run(
  values: Values<typeof OPTIONS>,
  args: readonly string[],
  output: Output,
): Promise<number> {
  const nodes = wholeNumber("--nodes", values.nodes ?? `${USUAL.nodes}`, 1, MAX_NODES);
  const clients = wholeNumber("--clients", values.clients ?? `${USUAL.clients}`, 1, MAX_CLIENTS);
  const suites = [
    twinsSuite({ nodes, clients, storage: values.disk ? "disk" : "memory" }, process.cwd()),
  ];
  const isBeyond = values.only?.split(",").some((name) => !namesOf("full", suites).includes(name));
  const start = isBeyond ? await startOfClone() : null;
  if (start !== null) return start(args, output);
  const request = readRun(values, suites);
  const folder = values.out === undefined ? null : openHistory(values.out);
  const display = new Display(output, { effort: request.effort, json: values.json });
  const results = await runComparison(
    {
      ...request,
      styles: "usual",
      signal: output.interrupted,
      budgetMs: BUDGET_MS,
      limitMs: request.effort === "brief" && request.rounds === null ? LIMIT_MS : undefined,
      headlinesOf: ({ suites: answered }) => twinsInWords(answered.flatMap(({ rows }) => rows)),
    },
    suites,
    display,
  );
  const status = display.conclude(results);
  if (folder !== null) saveRun(folder, results);
  return status;
}

/** Returns `npm start`, which has the other suites, if this command runs from the sources of a clone. */
async function startOfClone(): Promise<typeof compare | null> {
  const file = join(ROOT, "bench", "start.ts");
  if (!import.meta.url.endsWith(".ts") || !existsSync(file)) return null;
  return ((await import(pathToFileURL(file).href)) as { start: typeof compare }).start;
}

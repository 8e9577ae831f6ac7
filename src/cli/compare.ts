/**
 * `compare`: measures the Raft written with goroutines against the one written with threads. Exit status: 0, done;
 * 1, a measurement failed; 2, invalid command line; 130, interrupted, with the results so far printed.
 */

import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { namesOf, runComparison } from "../measure/comparison.ts";
import { Display, type Output } from "../measure/display.ts";
import { USUAL } from "../measure/raft/rows.ts";
import { twinsSuite } from "../measure/raft/suite.ts";
import { TWINS } from "../measure/raft/twins.ts";
import { standingsOf } from "../measure/text/standings.ts";
import { ROOT } from "../tools/root.ts";
import { isUsageError, openFolder, RUN_OPTIONS, readCount, readRun } from "./run-options.ts";

const MAX_NODES = 101;
const MAX_CLIENTS = 10_000;

/** The time that a run plans for, and the time at which it is stopped. */
const BUDGET_MS = 48_000;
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

const OPTIONS = {
  ...RUN_OPTIONS,
  nodes: { type: "string", default: `${USUAL.nodes}` },
  clients: { type: "string", default: `${USUAL.clients}` },
  disk: { type: "boolean", default: false },
} as const;

/** Runs the command and returns its exit status. */
export async function compare(args: readonly string[], output: Output): Promise<number> {
  try {
    return await run(args, output);
  } catch (error) {
    if (!isUsageError(error)) throw error;
    output.err(`compare: ${error.message}\n\n${HELP}`);
    return 2;
  }
}

async function run(args: readonly string[], output: Output): Promise<number> {
  const { values } = parseArgs({ args: [...args], options: OPTIONS });
  if (values.help) {
    output.out(HELP);
    return 0;
  }
  const nodes = readCount("--nodes", values.nodes, MAX_NODES);
  const clients = readCount("--clients", values.clients, MAX_CLIENTS);
  const suites = [
    twinsSuite({ nodes, clients, storage: values.disk ? "disk" : "memory" }, process.cwd()),
  ];
  const isBeyond = values.only?.split(",").some((name) => !namesOf("full", suites).includes(name));
  const start = isBeyond ? await startOfClone() : null;
  if (start !== null) return start(args, output);
  const request = readRun(values, suites);
  const folder = values.out === undefined ? null : openFolder(values.out);
  const display = new Display(output, { effort: request.effort, json: values.json });
  const results = await runComparison(
    {
      ...request,
      styles: "usual",
      signal: output.interrupted,
      budgetMs: BUDGET_MS,
      limitMs: request.effort === "brief" && request.rounds === null ? LIMIT_MS : undefined,
      headlinesOf: (answered) => standingsOf([TWINS], answered),
    },
    suites,
    display,
  );
  const status = display.conclude(results);
  if (folder !== null)
    await writeFile(join(folder, "results.json"), `${JSON.stringify(results, null, 2)}\n`);
  return status;
}

/** Returns `npm start`, which has the other suites, if this command runs from the sources of a clone. */
async function startOfClone(): Promise<typeof compare | null> {
  const file = join(ROOT, "bench", "start.ts");
  if (!import.meta.url.endsWith(".ts") || !existsSync(file)) return null;
  return ((await import(pathToFileURL(file).href)) as { start: typeof compare }).start;
}

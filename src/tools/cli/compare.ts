/**
 * `compare`: measures the Raft written with goroutines against the one written with threads. Exit status: 0, done;
 * 1, a measurement failed; 2, invalid command line; 130, interrupted, with the results so far printed.
 */

import type { Output } from "../benchmark/display.ts";
import { fullRafts } from "../benchmark/raft/full-rafts.ts";
import { RAFT_PARAMETERS } from "../benchmark/raft/parameters.ts";
import { raftSweep } from "../benchmark/raft/sweep.ts";
import { selectRows } from "./compare/selection.ts";
import {
  runBenchmarkCommand,
  runSession,
  SESSION_HELP,
  SESSION_OPTIONS,
} from "./compare/session.ts";
import { optionsOf, parameterHelp, readSettings } from "./compare/settings.ts";
import { readRunLength, shellWords } from "./run-options.ts";

const OPTIONS = { ...optionsOf(RAFT_PARAMETERS), ...SESSION_OPTIONS };

/** The time that a run of one setting plans for, and the time at which it is stopped. */
const TIME = { budgetMs: 45_000, limitMs: 58_000 };

const HELP = `usage: goroutine-kit compare [options]

Compares the two Rafts, with goroutines and with threads, on this machine:
throughput, latency and failover. One setting takes less than a minute.

  goroutine-kit compare --nodes 3,5,9 --loss 0,5% --csv sweep.csv

${parameterHelp(RAFT_PARAMETERS)}

Options:
  --only NAME,...  raft/commit-throughput, raft/commit-latency or raft/failover
${SESSION_HELP}
  --help           print this text

In a clone, npm run bench adds charts, Go, Python and comparisons with a commit,
and npm start also measures the channels and writes the paper.
`;

/** Runs the command and returns its exit status. */
export function compare(args: readonly string[], output: Output): Promise<number> {
  const command = { name: "compare", help: HELP, options: OPTIONS };
  return runBenchmarkCommand(command, args, output, (values) => {
    const [suite, settings] = [raftSweep(fullRafts()), readSettings(RAFT_PARAMETERS, values)];
    const rows = selectRows(suite, { ...values, settings, ...readRunLength(values) });
    const typed = shellWords(["goroutine-kit", "compare", ...args]);
    return runSession({ suite, rows, time: TIME, command: typed }, values, output);
  });
}

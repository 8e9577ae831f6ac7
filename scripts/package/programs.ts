// Runs the programs of test/runtimes and the package's command in a runtime, and checks their exit status and output.

import { freePorts } from "../../test/free-ports.ts";
import type { Command } from "../command.ts";
import { type Attempt, attempt, expectEnd } from "./attempts.ts";

/** The output of a deadlocked program. The name of its goroutine must survive each build. */
const deadlock = `fatal error: all goroutines are asleep - deadlock!

goroutine 1 [chan receive on chan 1 (cap 0)]: main
`;

/** Runs the programs that every runtime must run. */
export async function* asModules(folder: string, run: Command): AsyncIterable<Attempt> {
  yield await attempt("import", folder, [...run, "run-smoke.mjs"]);
  yield await attempt("worker threads", folder, [...run, "parallel.mjs"]);
  yield await expectEnd("a deadlock", folder, [...run, "deadlock.mjs"], 2, deadlock);
  yield await expectEnd(
    "a timeout is not a deadlock",
    folder,
    [...run, "timeout.mjs"],
    0,
    "TimeoutError",
  );
  yield await expectEnd("a panic beside a worker", folder, [...run, "panic.mjs"], 1, "not lost");
  yield await expectEnd("a worker script", folder, [...run, "worker-script.mjs"], 0, "shut down");
}

export async function* asCommonJs(folder: string, node: Command): AsyncIterable<Attempt> {
  yield await attempt("require", folder, [...node, "run-smoke.cjs"]);
  // The CommonJS build, which Node chooses only if `require` cannot load ES modules.
  const old = [...node, "--no-experimental-require-module"];
  yield await attempt("require, CommonJS alone", folder, [...old, "run-smoke.cjs"]);
  yield await attempt("worker threads, CommonJS", folder, [...node, "parallel.cjs"]);
  yield await expectEnd("a deadlock, CommonJS", folder, [...node, "deadlock.cjs"], 2, deadlock);
}

const COMMANDS: readonly (readonly [args: string, status: number, says: string])[] = [
  ["--version", 0, "."],
  ["--help", 0, "raft serve"],
  ["examples", 0, "prime-sieve"],
  ["examples 2 --output --lang ts", 0, "a = 4, b = 2"],
  ["raft serve --help", 0, "--peers"],
  ["simulate --seeds 1", 0, "1"],
  ["simulate ../node_modules/goroutine-kit/examples/10-raft/raft.threads.ts --seeds 3", 0, "PASS"],
  ["compare --quick", 0, "All 6 programs"],
  ["compile", 2, "unknown command compile"],
];

/** Runs each command of the package. */
export async function* asCommand(folder: string, cli: Command): AsyncIterable<Attempt> {
  for (const [args, status, says] of COMMANDS)
    yield await expectEnd(args, folder, [...cli, ...args.split(" ")], status, says);
}

/** Runs three nodes of the store on disk and over TCP. */
export async function asStore(folder: string, node: Command): Promise<Attempt> {
  const command = [...node, "store.mjs", ...(await freePorts(6)).map(String)];
  return expectEnd("three nodes, a kill, a backup and a restore", folder, command, 0, "restored");
}

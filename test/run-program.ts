// Runs a test's program in a process of its own.

import {
  type ExecFileException,
  type SpawnSyncOptions,
  type SpawnSyncReturns,
  spawn,
  spawnSync,
} from "node:child_process";
import { constants } from "node:os";
import { compiledProgram } from "./compiled.ts";

export interface ProgramResult {
  /** As a shell reports it: 128 plus the signal's number for a killed process. */
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface NodeOptions {
  readonly cwd?: string;
  /** Added to this process's environment. */
  readonly env?: NodeJS.ProcessEnv;
  /** Sends SIGTERM when the program prints this text. */
  readonly terminateAt?: string;
}

/** Runs Node with these arguments until it exits. */
export function runNode(
  args: readonly string[],
  { cwd, env, terminateAt }: NodeOptions = {},
): Promise<ProgramResult> {
  const child = spawn(process.execPath, args, {
    cwd,
    env: { ...process.env, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  let [stdout, stderr] = ["", ""];
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    stdout += text;
    if (terminateAt !== undefined && text.includes(terminateAt)) child.kill("SIGTERM");
  });
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    stderr += text;
  });
  return new Promise((resolve, reject) => {
    child.on("error", reject);
    child.on("close", (code, signal) =>
      resolve({ status: code ?? statusAfter(signal), stdout, stderr }),
    );
  });
}

/** Runs the compiled form of the program at `source` until it exits. */
export function runProgram(source: URL, ...args: readonly string[]): Promise<ProgramResult> {
  return runNode([...compiledProgram(source), ...args]);
}

/**
 * Runs a program until it exits, and returns its output as text.
 *
 * @throws {Error} that says why, if the program could not start or ran out of time. `spawnSync` only returns that error.
 */
export function runSync(
  program: string,
  args: readonly string[],
  options: Omit<SpawnSyncOptions, "encoding"> = {},
): SpawnSyncReturns<string> {
  const result = spawnSync(program, args, { ...options, encoding: "utf8" });
  const { error, stderr } = result;
  if (error === undefined) return result;
  const where = options.cwd === undefined ? "" : ` in ${String(options.cwd)}`;
  throw new Error(`${error.message}${where}${stderr ? `\n${stderr}` : ""}`, { cause: error });
}

/** The exit status of a program that `execFile` has run; 127 if it could not run. */
export function exitStatusOf(error: ExecFileException | null): number {
  if (error === null) return 0;
  return typeof error.code === "number" ? error.code : statusAfter(error.signal);
}

function statusAfter(signal: NodeJS.Signals | null | undefined): number {
  return signal ? 128 + constants.signals[signal] : 127;
}

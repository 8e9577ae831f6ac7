// Runs a program in its own process, for tests of how a process ends or how much memory it uses.

import { spawn } from "node:child_process";
import { compiledRoot } from "../compiled.ts";

/** On Windows, sending a signal kills a process instead of calling its listener. */
export const hasSignals: boolean = process.platform !== "win32";

export interface ProcessResult {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ProcessOptions {
  readonly env?: Readonly<Record<string, string>>;
  readonly flags?: readonly string[];
  /** Sends SIGTERM when the program prints this text. */
  readonly terminateAt?: string;
}

/** Runs a program that can use this package as `kit`, and its operations for generators as `gen`. */
export function runProgram(program: string, options?: ProcessOptions): Promise<ProcessResult> {
  const imports = `
    import * as kit from "goroutine-kit";
    import * as gen from "goroutine-kit/gen";`;
  return runModule(`${imports}\n${program}`, options);
}

/** Runs the source text of a module until its process ends. */
export function runModule(
  source: string,
  { env, flags = [], terminateAt }: ProcessOptions = {},
): Promise<ProcessResult> {
  const child = spawn(process.execPath, [...flags, "--input-type=module", "--eval", source], {
    cwd: compiledRoot,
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
    child.on("close", (status) => resolve({ status, stdout, stderr }));
  });
}

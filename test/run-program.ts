// Runs a test's program in a process of its own, from its compiled source.

import { type ExecFileException, execFile } from "node:child_process";
import { constants } from "node:os";
import { compiledProgram } from "./compiled.ts";

export interface ProgramResult {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the program at `source` until it exits. */
export function runProgram(source: URL, ...args: readonly string[]): Promise<ProgramResult> {
  return new Promise((resolve) => {
    const command = [...compiledProgram(source), ...args];
    execFile(process.execPath, command, (error, stdout, stderr) => {
      resolve({ status: exitStatusOf(error), stdout, stderr });
    });
  });
}

/** The exit status as a shell reports it: 128 plus the signal's number for a killed process, 127 if it could not run. */
export function exitStatusOf(error: ExecFileException | null): number {
  if (error === null) return 0;
  if (typeof error.code === "number") return error.code;
  return error.signal ? 128 + constants.signals[error.signal] : 127;
}

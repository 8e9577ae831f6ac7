// Runs a program in its own process, for tests of how a process ends or how much memory it uses.

import { compiledRoot } from "../compiled.ts";
import { type NodeOptions, type ProgramResult, runNode } from "../run-program.ts";

/** On Windows, sending a signal kills a process instead of calling its listener. */
export const hasSignals: boolean = process.platform !== "win32";

export interface ProcessOptions extends NodeOptions {
  readonly flags?: readonly string[];
}

/** Runs a program that can use this package as `kit`, and its operations for generators as `gen`. */
export function runProgram(program: string, options?: ProcessOptions): Promise<ProgramResult> {
  const imports = `
    import * as kit from "goroutine-kit";
    import * as gen from "goroutine-kit/gen";`;
  return runModule(`${imports}\n${program}`, options);
}

/** Runs the source text of a module until its process ends. */
export function runModule(
  source: string,
  { flags = [], ...options }: ProcessOptions = {},
): Promise<ProgramResult> {
  return runNode([...flags, "--input-type=module", "--eval", source], {
    cwd: compiledRoot,
    ...options,
  });
}

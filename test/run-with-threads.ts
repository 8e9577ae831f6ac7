// Runs a program in a process of its own, in which nothing has begun to track threads.

import { compiledRoot } from "./compiled.ts";
import { runSync } from "./run-program.ts";

/** Runs a program, in which `t` is the module `goroutine-kit/threading`. */
export function run(program: string): { status: number | null; stdout: string; stderr: string } {
  const source = `import * as t from "goroutine-kit/threading";\n${program}`;
  const args = ["--input-type=module", "--eval", source];
  return runSync(process.execPath, args, { cwd: compiledRoot });
}

/**
 * The main program of a measured Node process. It loads the module with one library's programs,
 * measures the given workloads, and prints a line of JSON for each.
 *
 *     node child.js --module ./programs/medium.js --effort brief "ping-pong>=80"
 *     node child.js --module ./programs/medium.js --effort quick "ping-pong>=80" spawn=80
 *
 * Invariant: every workload that starts prints a line, unless the process dies.
 */

import { dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import { printResult } from "../../src/tools/benchmark/processes/slice.ts";
import type { RunLength } from "../../src/tools/benchmark/row.ts";
import { readWorkloadSize } from "./workload-size.ts";

/** Measures a library's program at the given size. */
export type MeasureProgram<ProgramSet, Name> = (
  programSet: ProgramSet,
  name: Name,
  size: number,
  runLength: RunLength,
) => Promise<object>;

/** Measures the workloads on the command line, then exits. */
export async function runChild<ProgramSet, Name extends string>(
  names: readonly Name[],
  measure: MeasureProgram<ProgramSet, Name>,
): Promise<never> {
  const { values, positionals } = parseArgs({
    options: { module: { type: "string" }, effort: { type: "string", default: "full" } },
    allowPositionals: true,
  });
  if (values.module === undefined)
    throw new Error("child: --module is required; it names the file with the programs");
  // The module is located relative to the script of the process.
  const file = resolve(dirname(process.argv[1] as string), values.module);
  const { programSet } = (await import(pathToFileURL(file).href)) as { programSet: ProgramSet };
  for (const argument of positionals) {
    const { name, size } = readWorkloadSize(argument, names);
    const measured = await measure(programSet, name, size, values.effort as RunLength);
    await printResult({ workload: name, ...measured });
  }
  process.exit(0);
}

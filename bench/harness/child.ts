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
import { readArgument } from "./workload-size.ts";

/** Measures the workloads on the command line, then exits. */
export async function runChild<ProgramSet, Name extends string>(
  workloads: Readonly<Record<Name, unknown>>,
  measure: (set: ProgramSet, name: Name, size: number, runLength: RunLength) => Promise<object>,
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
    const { name, size } = readArgument(argument, workloads);
    const measured = await measure(programSet, name as Name, size, values.effort as RunLength);
    await printResult({ workload: name, ...measured });
  }
  process.exit(0);
}

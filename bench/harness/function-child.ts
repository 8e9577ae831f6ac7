/** The process of one function: `node function-child.js MODULE PROGRAM SIZE --effort RUN_LENGTH`. With 0, it finds a size. */

import { divertOutput, printResult } from "../../src/tools/benchmark/processes/slice.ts";
import { type RunLength } from "../../src/tools/benchmark/row.ts";
import type { Functions } from "./function-suite.ts";
import { measureAnySpeed, measureTime } from "./measure.ts";
import { oneEach, SIZE_STEP } from "./size.ts";

type Args = [module: string, program: string, size: string, flag: string, runLength: RunLength];
const [module, name, given, , runLength] = process.argv.slice(2) as Args;
divertOutput();
const { programs, expected }: Functions = await import(module);
const program = programs[name];
if (program === undefined) throw new Error(`the suite has no function named ${name}`);
const kind = given === "0" ? "calibrated" : "fixed";
const workload = { size: { kind }, operations: oneEach } as const;
const size = Number(given) || SIZE_STEP;
const measured = await measureTime(program, workload, size, runLength, measureAnySpeed);
// The parent checks the answer, out of the function's reach. But it cannot know that of a committed version.
const ownAnswer = async (): Promise<number> => expected(measured.size);
const own = module.includes("/committed/") ? await ownAnswer().catch(() => undefined) : undefined;
await printResult({ workload: "time", ...measured, expected: own });
process.exit(0);

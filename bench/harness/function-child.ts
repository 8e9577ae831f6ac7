/** The measured process of a function suite: `node function-child.js SUITE PROGRAM --effort RUN_LENGTH`. */

import { divertOutput, printResult } from "../../src/tools/benchmark/processes/slice.ts";
import { type RunLength } from "../../src/tools/benchmark/row.ts";
import type { Functions } from "./function-suite.ts";
import { measureAnySpeed, measureTime } from "./measure.ts";
import type { Program } from "./program.ts";
import { oneEach, SIZE_STEP } from "./size.ts";

const [suite, name, , runLength] = process.argv.slice(2) as [string, string, string, RunLength];
divertOutput();
const { programs }: Functions = await import(`../suites/${suite}.js`);
const program = programs[name] as Program;
const workload = { size: { kind: "calibrated", quick: SIZE_STEP }, operations: oneEach } as const;
const measured = await measureTime(program, workload, SIZE_STEP, runLength, measureAnySpeed);
await printResult({ workload: "time", ...measured });
process.exit(0);

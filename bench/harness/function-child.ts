/** The measured process of a function suite: `node function-child.js SUITE PROGRAM --effort RUN_LENGTH`. */

import { printResult } from "../../src/tools/benchmark/processes/slice.ts";
import type { Functions } from "./function-suite.ts";
import { BRIEF_PHASES, FULL_PHASES, HERE, measureAnySpeed, measureOnce } from "./measure.ts";
import type { Program } from "./program.ts";
import { oneEach, SIZE_STEP } from "./size.ts";

const [suite, name = "", , runLength] = process.argv.slice(2);
const { programs }: Functions = await import(`../suites/${suite}.js`);
const program = programs[name] as Program;
const workload = { size: { kind: "calibrated", quick: SIZE_STEP }, operations: oneEach } as const;
const measured = await (runLength === "quick"
  ? measureOnce(program, workload, SIZE_STEP, HERE.clock)
  : measureAnySpeed(
      program,
      workload,
      SIZE_STEP,
      runLength === "full" ? FULL_PHASES : BRIEF_PHASES,
      HERE,
    ));
await printResult({ workload: "time", ...measured });
process.exit(0);

/** The measured process of the everyday suite. */

import { runChild } from "../../harness/child.ts";
import {
  BRIEF_PHASES,
  FULL_PHASES,
  HERE,
  measureOnce,
  measureSpeed,
} from "../../harness/measure.ts";
import type { Program } from "../../harness/program.ts";
import { oneEach } from "../../harness/size.ts";
import type { ProgramSet } from "./program-set.ts";
import { WORKLOADS, type WorkloadName } from "./workload.ts";

await runChild(
  Object.keys(WORKLOADS) as WorkloadName[],
  async (programSet: ProgramSet, name, size, runLength) => {
    const workload = { size: WORKLOADS[name].size, operations: oneEach };
    const program = programSet[name] as Program;
    if (runLength === "quick") return measureOnce(program, workload, size, HERE.clock);
    return measureSpeed(
      program,
      workload,
      size,
      runLength === "full" ? FULL_PHASES : BRIEF_PHASES,
      HERE,
    );
  },
);

/** The measured process for the Node programs of the threading benchmark. */

import { runChild } from "../../harness/child.ts";
import {
  BRIEF_PHASES,
  collector,
  FULL_PHASES,
  HERE,
  measureMemory,
  measureOnce,
  measureSpeed,
} from "../../harness/measure.ts";
import { oneEach } from "../../harness/size.ts";
import { type ProgramSet, parkThreads, startAndJoin } from "./program-set.ts";
import { WORKLOADS, type WorkloadName } from "./workload.ts";

await runChild(
  Object.keys(WORKLOADS) as WorkloadName[],
  async (programSet: ProgramSet, name, size, runLength) => {
    const workload = { size: WORKLOADS[name].size, operations: oneEach };
    const program = programSet[name]?.program;
    if (program !== undefined && runLength !== "quick")
      return measureSpeed(
        program,
        workload,
        size,
        runLength === "full" ? FULL_PHASES : BRIEF_PHASES,
        HERE,
      );
    await HERE.nextSlice();
    if (name === "memory")
      return measureMemory(parkThreads, size, collector(), () => process.memoryUsage.rss());
    return measureOnce(program ?? startAndJoin, workload, size, HERE.clock);
  },
);

/** The measured process for the Node programs of the threading benchmark. */

import { runChild } from "../../harness/child.ts";
import { HERE, measureMemory, measureOnce, measureTime } from "../../harness/measure.ts";
import { oneEach } from "../../harness/size.ts";
import { type ProgramSet, parkThreads, startAndJoin } from "./program-set.ts";
import { WORKLOADS } from "./workload.ts";

await runChild(WORKLOADS, async (programSet: ProgramSet, name, size, runLength) => {
  const workload = { size: WORKLOADS[name].size, operations: oneEach };
  const program = programSet[name]?.program;
  if (program !== undefined) return measureTime(program, workload, size, runLength);
  await HERE.nextSlice();
  if (name === "memory") return measureMemory(parkThreads, size);
  return measureOnce(startAndJoin, workload, size, HERE.clock);
});

/** The measured process of the everyday suite. */

import { runChild } from "../../harness/child.ts";
import { measureTime } from "../../harness/measure.ts";
import type { Program } from "../../harness/program.ts";
import { oneEach } from "../../harness/size.ts";
import type { ProgramSet } from "./program-set.ts";
import { WORKLOADS, type WorkloadName } from "./workload.ts";

const NAMES = Object.keys(WORKLOADS) as WorkloadName[];

await runChild(NAMES, async (programSet: ProgramSet, name, size, runLength) => {
  const workload = { size: WORKLOADS[name].size, operations: oneEach };
  return measureTime(programSet[name] as Program, workload, size, runLength);
});

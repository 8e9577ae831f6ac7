/** The measured process of the everyday suite. */

import { runChild } from "../../harness/child.ts";
import { measureTime, WORKERS_WARM_NS } from "../../harness/measure.ts";
import type { Program } from "../../harness/program.ts";
import { oneEach } from "../../harness/size.ts";
import type { ProgramSet } from "./program-set.ts";
import { type Task, WORKLOADS } from "./workload.ts";

/** The time of a call varies with the threads' sleeps and collections, so it is measured for longer too. */
const WORKER_PHASES = { warmNs: WORKERS_WARM_NS, batchNs: 50e6, batches: 20, enoughNs: 1e9 };

await runChild(WORKLOADS, async (programSet: ProgramSet, name, size, runLength) => {
  const task: Task = WORKLOADS[name];
  const phases = task.warmsUpWorkers ? WORKER_PHASES : undefined;
  const workload = { size: task.size, operations: oneEach, phases };
  return measureTime(programSet[name] as Program, workload, size, runLength);
});

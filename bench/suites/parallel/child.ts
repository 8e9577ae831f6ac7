/** The measured process for the Node programs of the thread benchmark. */

import { runChild } from "../../harness/child.ts";
import { measureTime, WORKERS_WARM_NS } from "../../harness/measure.ts";
import type { ProgramSet } from "./program-set.ts";
import { WORKLOADS } from "./workload.ts";

const NS_IN_MS = 1e6;

const BRIEF = { runNs: 15e6, batchNs: 30e6, batches: 6, enoughNs: 300e6 };
/** Longer runs than for one thread, since each run has to synchronise its threads first. */
const FULL = { runNs: 80e6, batchNs: 80e6, batches: 8 };

await runChild(WORKLOADS, async (programSet: ProgramSet, name, size, runLength) => {
  const program = programSet[name];
  if ("cannot" in program) return program;
  const { size: planned, unit } = WORKLOADS[name];
  // The harness divides the nanoseconds of a run by `operations`. A workload in ns gives its real count, for the time
  // per operation. A workload in ms gives a million, which converts the whole run's time to milliseconds.
  const operations = (count: number): number => (unit === "ns" ? count : NS_IN_MS);
  const phases = { ...(runLength === "brief" ? BRIEF : FULL), warmNs: WORKERS_WARM_NS };
  const workload = { size: planned, operations, phases };
  // A process has only one first call.
  return measureTime(program, workload, size, name === "start" ? "quick" : runLength);
});

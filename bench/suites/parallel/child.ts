/** The measured process for the Node programs of the thread benchmark. */

import { runChild } from "../../harness/child.ts";
import {
  HERE,
  type Measured,
  measureOnce,
  measureSpeed,
  FULL_PHASES as ONE_THREAD,
  type PhaseLengths,
  WORKERS_WARM_NS,
} from "../../harness/measure.ts";
import type { ProgramSet } from "./program-set.ts";
import { WORKLOADS, type Workload } from "./workload.ts";

const NS_IN_MS = 1e6;

const BRIEF_PHASES: PhaseLengths = {
  runNs: 15e6,
  batchNs: 30e6,
  warmNs: WORKERS_WARM_NS,
  batches: 6,
  enoughNs: 300e6,
};
/** Longer runs than for one thread, since each run has to synchronise its threads first. */
const FULL_PHASES: PhaseLengths = {
  ...ONE_THREAD,
  runNs: 80e6,
  batchNs: 80e6,
  warmNs: WORKERS_WARM_NS,
  batches: 8,
};

/**
 * The harness divides the nanoseconds of a run by `operations`. A workload in ns gives its real count, for the time
 * per operation. A workload in ms gives a million, which converts the whole run's time to milliseconds.
 */
function measured({ size, unit }: Workload): Measured {
  return { size, operations: (count) => (unit === "ns" ? count : NS_IN_MS) };
}

await runChild(WORKLOADS, async (programSet: ProgramSet, name, size, runLength) => {
  const workload = WORKLOADS[name];
  const program = programSet.programs[name];
  if ("cannot" in program) return program;
  // A process has only one first call.
  if (runLength === "quick" || name === "start") {
    return measureOnce(program, measured(workload), size, HERE.clock);
  }
  const phases = runLength === "brief" ? BRIEF_PHASES : FULL_PHASES;
  return measureSpeed(program, measured(workload), size, phases, HERE);
});

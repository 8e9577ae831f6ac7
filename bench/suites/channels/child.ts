/** The measured process for the Node programs of the channel benchmark. */

import type { RunLength } from "../../../src/tools/benchmark/row.ts";
import { runChild } from "../../harness/child.ts";
import {
  BRIEF_PHASES,
  collector,
  FULL_PHASES,
  HERE,
  type Measurement,
  measureMemory,
  measureOnce,
  measureSpeed,
  measureWake,
} from "../../harness/measure.ts";
import type { Cannot } from "../../harness/program.ts";
import { measureLatency } from "./latency.ts";
import { type ProgramSet, programOf } from "./program-set.ts";
import { WORKLOAD_NAMES, WORKLOADS, type WorkloadName } from "./workload.ts";

async function measure(
  programSet: ProgramSet,
  name: WorkloadName,
  size: number,
  runLength: RunLength,
): Promise<Measurement | Cannot> {
  const workload = WORKLOADS[name];
  const phases = runLength === "full" ? FULL_PHASES : BRIEF_PHASES;
  if (workload.kind === "latency") {
    if ("cannot" in programSet.pingPongUntil) return programSet.pingPongUntil;
    await HERE.nextSlice();
    return measureLatency(name, programSet.pingPongUntil, size, () => performance.now());
  }
  if (workload.task === undefined) {
    if ("cannot" in programSet.park) return programSet.park;
    await HERE.nextSlice();
    if (name === "memory")
      return measureMemory(programSet.park, size, collector(), () => process.memoryUsage.rss());
    return measureWake(
      programSet.park,
      size,
      runLength === "quick" ? "once" : "enough",
      HERE.clock,
      phases,
    );
  }
  const program = programOf(programSet, workload.task);
  if ("cannot" in program) return program;
  if (runLength === "quick") return measureOnce(program, workload, size, HERE.clock);
  return measureSpeed(program, workload, size, phases, HERE);
}

await runChild(WORKLOAD_NAMES, measure);

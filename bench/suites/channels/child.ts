/** The measured process for the Node programs of the channel benchmark. */

import { runChild } from "../../harness/child.ts";
import { HERE, measureMemory, measureTime, measureWake, phasesFor } from "../../harness/measure.ts";
import { measureLatency } from "./latency.ts";
import { type ProgramSet, programOf } from "./program-set.ts";
import { WORKLOADS } from "./workload.ts";

await runChild(WORKLOADS, async (programSet: ProgramSet, name, size, runLength) => {
  const workload = WORKLOADS[name];
  if (workload.task !== undefined) {
    const program = programOf(programSet, workload.task);
    return "cannot" in program ? program : measureTime(program, workload, size, runLength);
  }
  const { park, pingPongUntil } = programSet;
  await HERE.nextSlice();
  if (workload.kind === "latency") {
    if ("cannot" in pingPongUntil) return pingPongUntil;
    return measureLatency(name, pingPongUntil, size);
  }
  if ("cannot" in park) return park;
  if (name === "memory") return measureMemory(park, size);
  const rounds = runLength === "quick" ? "once" : "enough";
  return measureWake(park, size, rounds, HERE.clock, phasesFor(runLength));
});

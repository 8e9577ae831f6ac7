/** The measured process for Node peers of the channel benchmark. */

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
import { type Peer, programOf } from "./peer.ts";
import { type LatencyName, WORKLOAD_NAMES, WORKLOADS, type WorkloadName } from "./workload.ts";

async function measure(
  peer: Peer,
  name: WorkloadName,
  size: number,
  runLength: RunLength,
): Promise<Measurement | Cannot> {
  const workload = WORKLOADS[name];
  const phases = runLength === "full" ? FULL_PHASES : BRIEF_PHASES;
  if (workload.kind === "latency") {
    if ("cannot" in peer.pingPongUntil) return peer.pingPongUntil;
    await HERE.nextSlice();
    return measureLatency(name as LatencyName, peer.pingPongUntil, size, () => performance.now());
  }
  if (workload.kind === "parked") {
    if ("cannot" in peer.park) return peer.park;
    await HERE.nextSlice();
    if (name === "memory")
      return measureMemory(peer.park, size, collector(), () => process.memoryUsage.rss());
    return measureWake(
      peer.park,
      size,
      runLength === "quick" ? "once" : "enough",
      HERE.clock,
      phases,
    );
  }
  const program = programOf(peer, name);
  if (program === undefined) throw new Error(`the peer has no program for ${name}`);
  if ("cannot" in program) return program;
  if (runLength === "quick") return measureOnce(program, workload, size, HERE.clock);
  return measureSpeed(program, workload, size, phases, HERE);
}

await runChild(WORKLOAD_NAMES, measure);

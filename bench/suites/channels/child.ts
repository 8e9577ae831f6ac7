/** The measured process for Node peers of the channel benchmark. */

import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { turn } from "../../../src/measure/processes/turn.ts";
import type { Effort } from "../../../src/measure/suite.ts";
import { runChild } from "../../harness/child.ts";
import {
  BRIEF_PACE,
  FULL_PACE,
  type Measurement,
  measureMemory,
  measureOnce,
  measureSpeed,
  measureWake,
  type Pace,
} from "../../harness/measure.ts";
import type { Cannot } from "../../harness/program.ts";
import { measureLatency } from "./latency.ts";
import type { Peer } from "./peer.ts";
import { WORKLOAD_NAMES, type WorkloadName } from "./workload.ts";
import { WORKLOADS } from "./workloads/all.ts";

const PACES: Readonly<Record<Effort, Pace>> = {
  quick: BRIEF_PACE,
  brief: BRIEF_PACE,
  full: FULL_PACE,
};

const clockNs = () => Number(process.hrtime.bigint());
const clockMs = () => performance.now();

/** Returns the garbage collector. Sets the flag here, so that only processes that measure memory have it. */
function collector(): () => void {
  setFlagsFromString("--expose-gc");
  return runInNewContext("gc") as () => void;
}

async function measure(
  peer: Peer,
  name: WorkloadName,
  size: number,
  effort: Effort,
): Promise<Measurement | Cannot> {
  const workload = WORKLOADS[name];
  const how = workload.measure;
  if (how.kind === "speed" || how.kind === "use") {
    const program = { ...peer.programs, ...peer.uses }[how.name];
    if (program === undefined) throw new Error(`the peer has no program for ${name}`);
    if ("cannot" in program) return program;
    if (effort === "quick") return measureOnce(program, workload, size, clockNs);
    return measureSpeed(program, workload, size, PACES[effort], { clock: clockNs, turn });
  }
  if (how.kind === "parked") {
    if ("cannot" in peer.park) return peer.park;
    await turn();
    if (how.name !== "memory") {
      const rounds = effort === "quick" ? "once" : "enough";
      return measureWake(peer.park, size, rounds, clockNs, PACES[effort]);
    }
    return measureMemory(peer.park, size, collector(), () => process.memoryUsage.rss());
  }
  if ("cannot" in peer.pingPongUntil) return peer.pingPongUntil;
  await turn();
  return measureLatency(how.name, peer.pingPongUntil, size, clockMs);
}

await runChild(WORKLOAD_NAMES, measure);

/** The rows of the operations suite that come from the suite `channels`. */

import { type ProgramSet, programOf } from "../channels/program-set.ts";
import { WORKLOAD_NAMES, WORKLOADS, type WorkloadName } from "../channels/workload.ts";
import { heap, type Row, SIZE, timed, waking } from "./row.ts";

/**
 * Returns null for the latency workloads. They only measure the scheduler's time slice, which is the same in every
 * commit.
 */
export function channelRow(programSet: ProgramSet, name: WorkloadName): Row | null {
  const workload = WORKLOADS[name];
  const size = workload.size.kind === "fixed" ? workload.size.brief : SIZE;
  if (workload.task !== undefined) {
    const program = programOf(programSet, workload.task);
    if ("cannot" in program) return null;
    const [operations, expected] = [workload.operations(size), workload.expected(size)];
    return timed(program, { size, operations, expected });
  }
  if (workload.kind !== "parked" || "cannot" in programSet.park) return null;
  return (name === "memory" ? heap : waking)(programSet.park, size);
}

export function channelRows(group: string, programSet: ProgramSet): [string, Row][] {
  return WORKLOAD_NAMES.flatMap((name): [string, Row][] => {
    const row = channelRow(programSet, name);
    return row === null ? [] : [[`${group}/${name}`, row]];
  });
}

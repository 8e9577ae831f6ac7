/** The rows of the operations suite that have one thread: our programs of two suites, and uses.ts. */

import { type ProgramSet, programOf } from "../channels/program-set.ts";
import { programSet as awaits } from "../channels/programs/ours-async.ts";
import { programSet as generators } from "../channels/programs/ours-generator.ts";
import { WORKLOAD_NAMES, WORKLOADS, type WorkloadName } from "../channels/workload.ts";
import { everydayRows } from "./everyday-rows.ts";
import { RAFT_ROWS } from "./raft-rows.ts";
import { heap, type Row, type Rows, SIZE, timed, waking } from "./row.ts";
import { STORE_ROWS } from "./store-rows.ts";
import { USES } from "./uses.ts";

/**
 * Returns null for the latency workloads. They only measure the scheduler's time slice, which is the same in every
 * commit.
 */
function channelRow(programSet: ProgramSet, name: WorkloadName): Row | null {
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

function channelRows(group: string, programSet: ProgramSet): [string, Row][] {
  return WORKLOAD_NAMES.flatMap((name): [string, Row][] => {
    const row = channelRow(programSet, name);
    return row === null ? [] : [[`${group}/${name}`, row]];
  });
}

export const ROWS: Rows = new Map([
  ...channelRows("await", awaits),
  ...channelRows("generator", generators),
  ...USES,
  ...everydayRows("everyday", "ours", () => import("../everyday/programs/ours.ts")),
  ...RAFT_ROWS,
  ...STORE_ROWS,
]);

/** The rows of the operations suite that have worker threads: our programs of the suites `parallel` and `everyday`. */

import type { ProgramSet } from "../parallel/program-set.ts";
import { programSet as awaits } from "../parallel/programs/ours-async.ts";
import { programSet as blocks } from "../parallel/programs/ours-blocking.ts";
import { WORKLOAD_NAMES, WORKLOADS } from "../parallel/workload.ts";
import { everydayRows } from "./everyday-rows.ts";
import { type Row, type Rows, SIZE, timed } from "./row.ts";

function rowsOf(group: string, programs: ProgramSet): [string, Row][] {
  return WORKLOAD_NAMES.flatMap((name): [string, Row][] => {
    const workload = WORKLOADS[name];
    const program = programs[name];
    if ("cannot" in program) return [];
    // A call takes so much longer than a send that fewer of them fill a slice.
    const usual = workload.isOfCalls ? workload.size.quick : SIZE;
    const size = workload.size.kind === "fixed" ? workload.size.brief : usual;
    const operations = workload.unit === "ns" ? size : null;
    const expected = workload.expected(size);
    const quick = { size: workload.size.quick, expected: workload.expected(workload.size.quick) };
    const clockMs = (): number => performance.now();
    const row = timed(program, { size, operations, expected, quick, clockMs });
    return [[`parallel/${group}/${name}`, { ...row, repeats: name !== "start" }]];
  });
}

const EVERYDAY = "parallel/everyday";

export const PARALLEL_ROWS: Rows = new Map([
  ...rowsOf("await", awaits),
  ...rowsOf("blocking", blocks),
  ...everydayRows(EVERYDAY, "ours-worker", () => import("../everyday/programs/ours-worker.ts")),
  ...everydayRows(EVERYDAY, "ours-sparse", () => import("../everyday/programs/ours-sparse.ts")),
  ...everydayRows(EVERYDAY, "ours-pool", () => import("../everyday/programs/ours-pool.ts")),
]);

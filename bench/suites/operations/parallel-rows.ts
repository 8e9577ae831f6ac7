/** The rows of the operations suite that have worker threads: our programs of the suites `parallel` and `everyday`. */

import type { ProgramSet } from "../parallel/program-set.ts";
import { programSet as awaits } from "../parallel/programs/ours-async.ts";
import { programSet as blocks } from "../parallel/programs/ours-blocking.ts";
import { WORKLOADS } from "../parallel/workload.ts";
import { everydayRows } from "./everyday-rows.ts";
import { type Row, type Rows, SIZE, timed } from "./row.ts";

function rowsOf(group: string, { programs }: ProgramSet): [string, Row][] {
  return Object.values(WORKLOADS).flatMap((workload): [string, Row][] => {
    const { name, unit } = workload;
    const program = programs[name];
    if ("cannot" in program) return [];
    const size = workload.size.kind === "fixed" ? workload.size.brief : SIZE;
    const operations = unit === "ns" ? size : null;
    const row = timed(program, {
      size,
      operations,
      expected: workload.expected(size),
      clockMs: () => performance.now(),
    });
    return [[`parallel/${group}/${name}`, { ...row, repeats: name !== "start" }]];
  });
}

export const PARALLEL_ROWS: Rows = new Map([
  ...rowsOf("await", awaits),
  ...rowsOf("blocking", blocks),
  ...everydayRows(
    "parallel/everyday",
    "ours-worker",
    () => import("../everyday/programs/ours-worker.ts"),
  ),
  ...everydayRows(
    "parallel/everyday",
    "ours-sparse",
    () => import("../everyday/programs/ours-sparse.ts"),
  ),
  ...everydayRows(
    "parallel/everyday",
    "ours-pool",
    () => import("../everyday/programs/ours-pool.ts"),
  ),
]);

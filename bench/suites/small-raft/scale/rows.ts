/** The rows of the scale suite. */

import type { RowPlan } from "../../../../src/tools/benchmark/row.ts";
import type { Records } from "../../../harness/record.ts";
import { CELLS } from "../rows.ts";

const common = {
  unit: "",
  better: "higher",
  needsWholeMachine: true,
  programs: CELLS,
  pairs: [],
} as const;

export const ROWS: readonly RowPlan[] = [
  {
    ...common,
    name: "one-cluster",
    title: "nodes in one cluster",
    operation: "The largest cluster that holds.",
  },
  {
    ...common,
    name: "many-clusters",
    title: "three-node clusters in one process",
    operation: "The most clusters of three nodes that hold.",
  },
];

/** All are published, with one search in each run. */
export const RECORDS: Records = Object.fromEntries(
  ROWS.map(({ name }) => [name, { published: { rounds: 1 } }]),
);

/** The row of the elections suite, which is measured for each range of timeouts. */

import type { RowPlan } from "../../../src/tools/benchmark/row.ts";
import type { Records } from "../../harness/record.ts";

export const DOWNTIME: RowPlan = {
  name: "downtime",
  title: "median downtime",
  operation:
    "virtual time from the leader's crash until all other servers have heard from its successor",
  unit: "ms",
  better: "lower",
  clock: "virtual",
  programs: [
    { name: "no-pre-vote", title: "without pre-vote", side: "ours" },
    { name: "pre-vote", title: "with pre-vote", side: "ours" },
  ],
  pairs: [],
};

export const RECORDS: Records = { [DOWNTIME.name]: { published: { rounds: 1 } } };

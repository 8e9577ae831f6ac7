/** The threading suite of the comparison: Lock against Mutex, Queue against a channel, and threads against Python's. */

import { variantOf } from "../../../src/tools/benchmark/row.ts";
import type { Suite } from "../../../src/tools/benchmark/suite.ts";
import { inNode, PYTHON_THREADS, programSuite } from "../../harness/program-suite.ts";
import { WORKLOADS } from "./workload.ts";

const ours = { side: "ours", deployment: "event loop" } as const;

export const threadingSuite: Suite = programSuite({
  name: "threading",
  title: "threads, locks and queues",
  setting:
    "Our threads are cooperative and share an event loop; they are not OS threads. They use a Lock or a Queue where the goroutines use a Mutex or a channel.",
  workloads: WORKLOADS,
  sized: { rows: ["start", "memory"], most: 10_000 },
  programList: [
    inNode({
      ...ours,
      name: "ours-thread",
      ...variantOf("goroutine-kit", "threads"),
      style: "threads",
    }),
    inNode({
      ...ours,
      name: "ours-async",
      ...variantOf("goroutine-kit", "goroutines"),
      style: "go",
    }),
    PYTHON_THREADS,
  ],
  pairsOf: () => ["ours-async", "python"].map((other) => ({ one: "ours-thread", other })),
});

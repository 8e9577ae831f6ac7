/**
 * Spawn: starts many goroutines that each add a number to a sum, and waits for all. The size is fixed, since
 * the cost of a goroutine in Go grows with the number alive.
 */

import { oneEach, sumBelow } from "../../../harness/size.ts";
import { type Workload } from "../workload.ts";

export const spawn: Workload = {
  measure: { kind: "speed", name: "spawn", unit: "ns" },
  title: "spawn + WaitGroup",
  operation: "start a goroutine that adds a number, and wait for it",
  size: { kind: "fixed", full: 100_000, brief: 10_000, quick: 80, of: "at once" },
  operations: oneEach,
  expected: sumBelow,
};

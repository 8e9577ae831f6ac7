/**
 * Parked goroutines: the resident memory of each, and whether waking one gets slower when many are waiting.
 * All wait in a receive. Then each is sent a number, and the sum shows that none was lost.
 */

import { oneEach, sumBelow } from "../../../harness/size.ts";
import { type Workload } from "../workload.ts";

export const memory: Workload = {
  measure: { kind: "parked", name: "memory", unit: "B" },
  title: "memory per parked goroutine",
  operation: "resident bytes per goroutine parked in a receive, after a garbage collection",
  size: { kind: "fixed", full: 100_000, brief: 20_000, quick: 100, of: "parked" },
  operations: oneEach,
  expected: sumBelow,
};

export const wakeThousand: Workload = {
  measure: { kind: "parked", name: "wake-1000", unit: "ns" },
  title: "wake one of 1,000 goroutines",
  operation: "a number is sent to one of 1,000 goroutines parked on one channel",
  size: { kind: "fixed", full: 1_000, brief: 1_000, quick: 100, of: "waiting" },
  operations: oneEach,
  expected: sumBelow,
};

export const wakeHundredThousand: Workload = {
  measure: { kind: "parked", name: "wake-100000", unit: "ns" },
  title: "wake one of 100,000 goroutines",
  operation: "a number is sent to one of 100,000 goroutines parked on one channel",
  size: { kind: "fixed", full: 100_000, brief: 100_000, quick: 200, of: "waiting" },
  operations: oneEach,
  expected: sumBelow,
};

/**
 * Mutex: uncontended, and contended by ten goroutines. The contended critical section reads the counter,
 * yields once and writes it back, so counts are lost if mutual exclusion fails.
 */

import { oneEach } from "../../../harness/size.ts";
import { type Workload } from "../workload.ts";

/** The number of goroutines that contend. */
export const CONTENDERS = 10;

export const mutexUncontended: Workload = {
  measure: { kind: "speed", name: "mutex", unit: "ns" },
  title: "mutex, uncontended",
  operation: "one goroutine locks, adds one and unlocks",
  size: { kind: "calibrated", quick: 80 },
  operations: oneEach,
  expected: (size) => size,
};

export const mutexContended: Workload = {
  measure: { kind: "speed", name: "mutex-contended", unit: "ns" },
  title: "mutex, contended",
  operation: "one of 10 goroutines locks, reads, yields once, writes and unlocks",
  size: { kind: "calibrated", quick: 80 },
  operations: oneEach,
  expected: (size) => size,
};

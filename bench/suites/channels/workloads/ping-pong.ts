/** Ping-pong: the cost of a hand-over when each goroutine waits for the other. */

import { oneEach, sumBelow } from "../../../harness/size.ts";
import { type Workload } from "../workload.ts";

export const pingPong: Workload = {
  measure: { kind: "speed", name: "ping-pong", unit: "ns" },
  title: "ping-pong",
  operation: "a number goes to the other goroutine and back: two hand-overs",
  size: { kind: "calibrated", quick: 80 },
  operations: oneEach,
  expected: (size) => sumBelow(size) + size,
};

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

export const pingPongWithContext: Workload = {
  ...pingPong,
  measure: { kind: "use", name: "ping-pong-context", unit: "ns" },
  title: "ping-pong with a context",
  operation: "two hand-overs, in which a context can cancel every wait",
};

export const pingPongWithSignal: Workload = {
  ...pingPong,
  measure: { kind: "use", name: "ping-pong-signal", unit: "ns" },
  title: "ping-pong with a signal",
  operation: "two hand-overs, in which an AbortSignal can cancel every wait; a context in Go",
};

export const request: Workload = {
  ...pingPong,
  measure: { kind: "use", name: "request", unit: "ns" },
  title: "request with a reply channel",
  operation: "a number goes to a server with a new channel of capacity 1, over which it comes back",
};

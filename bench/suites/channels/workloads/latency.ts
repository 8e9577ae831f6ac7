/**
 * Event-loop latency while two goroutines ping-pong: the delay of a 1 ms timer, and the duration of a file
 * stat. The size is the duration of the ping-pong in milliseconds. A library that never lets the event loop
 * run has that whole duration as its latency.
 */

import type { Workload } from "../workload.ts";

export const timerLatency: Workload = {
  measure: { kind: "latency", name: "timer-latency", unit: "ms" },
  title: "timer latency, p99",
  operation: "delay of a 1 ms timer while two goroutines ping-pong",
  size: { kind: "fixed", full: 1_500, brief: 200, quick: 25, of: "ms watched" },
  operations: () => 1,
  expected: () => 0,
};

export const statLatency: Workload = {
  measure: { kind: "latency", name: "stat-latency", unit: "ms" },
  title: "file stat latency, p99",
  operation: "duration of a file stat while two goroutines ping-pong",
  size: { kind: "fixed", full: 1_500, brief: 200, quick: 25, of: "ms watched" },
  operations: () => 1,
  expected: () => 0,
};

/** The workloads of the threading suite. */

import { oneEach, SIZE_STEP, type Size, sumBelow, type Workload } from "../../harness/size.ts";

const repeated = {
  unit: "ns",
  clock: "processor",
  size: { kind: "calibrated", quick: SIZE_STEP },
} as const;

const threads: Size = { kind: "fixed", quick: 100, brief: 2_000, full: 10_000, of: "threads" };

export const WORKLOADS = {
  lock: {
    ...repeated,
    title: "lock, uncontended",
    operation: "a thread or goroutine acquires a lock, adds one and releases it",
    expected: oneEach,
  },
  queue: {
    ...repeated,
    title: "queue of 1",
    operation: "a thread or goroutine puts a number into a queue of capacity 1 and takes it out",
    expected: sumBelow,
  },
  condition: {
    ...repeated,
    title: "condition hand-over",
    operation: "one of two threads that take turns wakes the other",
    expected: oneEach,
  },
  start: {
    title: "start and join a thread",
    operation: "start a thread that adds a number, and join it",
    unit: "ns",
    size: threads,
    expected: sumBelow,
  },
  memory: {
    title: "memory per parked thread",
    operation: "resident bytes per thread that waits at a queue, after a garbage collection",
    unit: "B",
    size: threads,
    expected: sumBelow,
  },
} as const satisfies Readonly<Record<string, Workload>>;

export type WorkloadName = keyof typeof WORKLOADS;

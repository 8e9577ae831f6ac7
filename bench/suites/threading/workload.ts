/** The workloads of the threading suite. */

import { oneEach, SIZE_STEP, type Size, sumBelow, type Workload } from "../../harness/size.ts";

const repeated = {
  unit: "ns",
  clock: "processor",
  size: { kind: "calibrated", quick: SIZE_STEP },
} as const;

const threads: Size = { kind: "fixed", quick: 100, brief: 2_000, full: 10_000, of: "threads" };

const AGAINST_GOROUTINES = ["ours-thread", "ours-async"];
const AGAINST_PYTHON = ["ours-thread", "python"];
const PUBLISHED = { rounds: 4, tables: { basics: {} } };

export const WORKLOADS = {
  lock: {
    ...repeated,
    title: "lock, uncontended",
    operation: "a thread or goroutine acquires a lock, adds one and releases it",
    expected: oneEach,
    programs: AGAINST_GOROUTINES,
  },
  queue: {
    ...repeated,
    title: "queue of 1",
    operation: "a thread or goroutine puts a number into a queue of capacity 1 and takes it out",
    expected: sumBelow,
    programs: AGAINST_GOROUTINES,
    published: PUBLISHED,
  },
  condition: {
    ...repeated,
    title: "condition hand-over",
    operation: "one of two threads that take turns wakes the other",
    expected: oneEach,
    programs: ["ours-thread"],
  },
  start: {
    title: "start and join a thread",
    operation: "start a thread that adds a number, and join it",
    unit: "ns",
    size: threads,
    expected: sumBelow,
    programs: AGAINST_PYTHON,
    start: { ms: 2_000, rounds: 4 },
    published: PUBLISHED,
  },
  memory: {
    title: "memory per parked thread",
    operation:
      "bytes that a thread waiting at a queue holds after a garbage collection: the live heap in JavaScript, and resident memory in Python",
    unit: "B",
    size: threads,
    expected: sumBelow,
    programs: AGAINST_PYTHON,
  },
} as const satisfies Readonly<Record<string, Workload>>;

export type WorkloadName = keyof typeof WORKLOADS;

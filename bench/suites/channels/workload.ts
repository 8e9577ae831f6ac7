/**
 * The workloads of the channel suite, in the order of the report.
 *
 * Invariant: `expected` and `operations` are pure.
 */

import type { Publication, ReadmeRow } from "../../harness/record.ts";
import {
  count,
  type Workload as Judged,
  oneEach,
  SIZE_STEP,
  type Size,
  sumBelow,
} from "../../harness/size.ts";
import type { Senders, Task } from "./program-set.ts";
import { firstPrimes, handOvers } from "./sieve.ts";

/** Decides which libraries take part in a row; see program-list.ts. */
export type Kind =
  "ping-pong" | "buffered" | "unbuffered" | "spawn" | "lock" | "use" | "parked" | "latency";

export interface Workload extends Judged {
  readonly kind: Kind;
  /** Missing if the row parks goroutines, or watches the event loop while two goroutines ping-pong. */
  readonly task?: Task;
  /** The number of operations in a run of the given size. */
  operations(size: number): number;
}

/** The number of goroutines that contend for a mutex. */
export const CONTENDERS = 10;

/** By default, a workload sends the numbers below its size, and finds that size itself. */
function workload(
  kind: Kind,
  title: string,
  own: Pick<Workload, "operation"> & Partial<Workload>,
): Workload {
  const size: Size = { kind: "calibrated", quick: SIZE_STEP };
  const clock = own.task ? "processor" : "wall";
  return { kind, title, unit: "ns", clock, size, operations: oneEach, expected: sumBelow, ...own };
}

function fixed(full: number, brief: number, quick: number, of: string): Size {
  return { kind: "fixed", full, brief, quick, of };
}

const plusOneEach = (size: number): number => sumBelow(size) + size;

/** Go and Python read the capacity from the row's name, which must be `stream-CAPACITY`. */
function stream(capacity: number): Workload {
  return workload("buffered", `stream, buffer of ${capacity}`, {
    task: ["stream", capacity],
    operation: `a number goes from sender to receiver through a buffer of ${capacity}`,
    // Even the shortest run fills the buffer three times.
    size: { kind: "calibrated", quick: SIZE_STEP * (1 + Math.ceil((3 * capacity) / SIZE_STEP)) },
  });
}

function select(width: 2 | 16, senders: Senders): Workload {
  const how = senders === "each" ? ", each with its own sender" : " that one sender visits in turn";
  return workload("unbuffered", `select over ${width}${senders === "each" ? "" : ", one sender"}`, {
    task: ["selecting", width, senders],
    operation: `a select receives a number from one of ${width} channels${how}`,
  });
}

function forSelect(width: 2 | 15): Workload {
  return workload("use", `for-select loop, ${width} cases`, {
    task: ["forSelect", width],
    operation: `a request wakes a server that blocks in a select over ${width} channels, and the reply comes back`,
  });
}

/** Go and Python recognise the row by its name, which must be `wake-PARKED`. */
function wake(parked: number, quick: number): Workload {
  return workload("parked", `wake one of ${count(parked)} goroutines`, {
    operation: `a number is sent to one of ${count(parked)} goroutines parked on one channel`,
    size: fixed(parked, parked, quick, "waiting"),
  });
}

/** The size is the duration of the ping-pong, and the answer is the number of wrong replies. */
function latency(title: string, wait: string): Workload {
  return workload("latency", `${title} latency, p99`, {
    operation: `${wait} while two goroutines ping-pong`,
    unit: "ms",
    size: fixed(1_500, 200, 25, "ms watched"),
    operations: () => 1,
    expected: () => 0,
    isDistribution: true,
  });
}

const DRAWN: Publication = { rounds: 4, tables: { charts: {} } };
const AGAINST_GO: Publication = { rounds: 4, tables: { "against-go": {} } };

/** The README has ts-chan, which is the best known, and the JavaScript library that is the fastest in that row. */
function againstTsChanAnd(fastest: string): Pick<ReadmeRow, "ours" | "rivals"> {
  return {
    ours: "ours-async",
    rivals: { [fastest]: fastest, "ts-chan-unsafe": "ts-chan in its fastest mode" },
  };
}

export const WORKLOADS = {
  "ping-pong": workload("ping-pong", "ping-pong", {
    task: ["pingPong"],
    operation: "a number goes to the other goroutine and back: two handoffs",
    expected: plusOneEach,
    start: { ms: 12_000, rounds: 8 },
    published: {
      ...DRAWN,
      readme: {
        ...againstTsChanAnd("csp-ts"),
        at: 1,
        label: "Ping-pong",
        short: "Ping-pong",
        task: "ping-pong",
      },
    },
  }),
  "ping-pong-context": workload("use", "ping-pong with a context", {
    task: ["pingPongWithContext"],
    operation: "two handoffs, in which a context can cancel every wait",
    expected: plusOneEach,
  }),
  "ping-pong-signal": workload("use", "ping-pong with a signal", {
    task: ["pingPongWithSignal"],
    operation: "two handoffs, in which an AbortSignal can cancel every wait; a context in Go",
    expected: plusOneEach,
  }),
  request: workload("use", "request with a reply channel", {
    task: ["request"],
    operation:
      "a number goes to a server with a new channel of capacity 1, over which it comes back",
    expected: plusOneEach,
  }),
  "stream-0": workload("unbuffered", "stream, unbuffered", {
    task: ["stream", 0],
    operation: "a number is handed from sender to receiver",
  }),
  "stream-128": { ...stream(128), start: { ms: 8_000, rounds: 6 }, published: DRAWN },
  "select-2": {
    ...select(2, "each"),
    published: {
      ...DRAWN,
      readme: {
        ...againstTsChanAnd("medium"),
        at: 2,
        label: "Select over 2 channels",
        short: "Select",
        task: "select",
      },
    },
  },
  "select-16": select(16, "each"),
  "select-2-one-sender": select(2, "in turn"),
  "select-16-one-sender": select(16, "in turn"),
  "for-select-2": { ...forSelect(2), published: AGAINST_GO },
  "for-select-15": { ...forSelect(15), published: AGAINST_GO },
  // The size is fixed, since the cost of a goroutine in Go grows with the number alive.
  spawn: workload("spawn", "spawn + WaitGroup", {
    task: ["spawn"],
    operation: "start a goroutine that adds a number, and wait for it",
    size: fixed(100_000, 10_000, 80, "at once"),
    published: AGAINST_GO,
  }),
  "spawn-100": workload("use", "spawn + WaitGroup, in groups of 100", {
    task: ["spawnInGroups", 100],
    operation:
      "start a goroutine that adds a number, and wait for it with the rest of its group of 100",
    size: fixed(100_000, 10_000, 200, "in all"),
    published: AGAINST_GO,
  }),
  sieve: workload("unbuffered", "prime sieve", {
    task: ["sieve"],
    operation: "a number is handed to the next filter",
    size: fixed(2_000, 200, 20, "primes found"),
    operations: handOvers,
    expected: (size) => firstPrimes(size).reduce((sum, prime) => sum + prime, 0),
  }),
  mutex: workload("lock", "mutex, uncontended", {
    task: ["mutexUncontended"],
    operation: "one goroutine locks, adds one and unlocks",
    expected: oneEach,
  }),
  "mutex-contended": workload("lock", "mutex, contended", {
    task: ["mutexContended"],
    operation: `one of ${CONTENDERS} goroutines locks, reads, yields once, writes and unlocks`,
    expected: oneEach,
  }),
  memory: workload("parked", "memory per parked goroutine", {
    operation:
      "bytes that a goroutine parked in a receive holds after a garbage collection: the live heap in JavaScript, and resident memory in Go and Python",
    unit: "B",
    size: fixed(100_000, 20_000, 100, "parked"),
    published: DRAWN,
  }),
  "wake-1000": wake(1_000, 100),
  "wake-100000": wake(100_000, 200),
  "timer-latency": latency("timer", "delay of a 1 ms timer"),
  "stat-latency": latency("file stat", "duration of a file stat"),
} as const;

export type WorkloadName = keyof typeof WORKLOADS;

export const WORKLOAD_NAMES = Object.keys(WORKLOADS) as readonly WorkloadName[];

/**
 * The workloads of the channel suite, in the order of the report. bench/README.md has the details of each.
 *
 * Invariant: `expected` and `operations` are pure.
 */

import { type Workload as Judged, oneEach, type Size, sumBelow } from "../../harness/size.ts";
import { firstPrimes, handOvers } from "./sieve.ts";

/**
 * Every library has a program for each workload of the kind "speed", and only some for those of the kind "use". The others
 * park goroutines first, or watch the event loop while two goroutines ping-pong.
 */
type Kind = "speed" | "use" | "parked" | "latency";

export interface Workload<K extends Kind = Kind> extends Judged {
  readonly kind: K;
  /** The number of operations in a run of the given size. */
  operations(size: number): number;
}

/** The number of goroutines that contend for a mutex. */
export const CONTENDERS = 10;

/** The number of goroutines that `spawn-100` starts before it waits for them. */
export const GROUP = 100;

/** By default, a workload sends the numbers below its size, and finds that size itself. */
function workload<K extends Kind>(
  kind: K,
  title: string,
  operation: string,
  differs: Partial<Omit<Workload, "kind">> = {},
): Workload<K> {
  const size: Size = { kind: "calibrated", quick: 80 };
  const clock = kind === "speed" || kind === "use" ? "processor" : "wall";
  return {
    kind,
    title,
    operation,
    unit: "ns",
    clock,
    size,
    operations: oneEach,
    expected: sumBelow,
    ...differs,
  };
}

function fixed(full: number, brief: number, quick: number, of: string): Size {
  return { kind: "fixed", full, brief, quick, of };
}

const plusOneEach = { expected: (size: number): number => sumBelow(size) + size };

/** The size is the duration of the ping-pong, and the answer is the number of wrong replies. */
const watched = {
  unit: "ms",
  size: fixed(1_500, 200, 25, "ms watched"),
  operations: (): number => 1,
  expected: (): number => 0,
  isDistribution: true,
} as const;

export const WORKLOADS = {
  "ping-pong": workload(
    "speed",
    "ping-pong",
    "a number goes to the other goroutine and back: two hand-overs",
    plusOneEach,
  ),
  "ping-pong-context": workload(
    "use",
    "ping-pong with a context",
    "two hand-overs, in which a context can cancel every wait",
    plusOneEach,
  ),
  "ping-pong-signal": workload(
    "use",
    "ping-pong with a signal",
    "two hand-overs, in which an AbortSignal can cancel every wait; a context in Go",
    plusOneEach,
  ),
  request: workload(
    "use",
    "request with a reply channel",
    "a number goes to a server with a new channel of capacity 1, over which it comes back",
    plusOneEach,
  ),
  "stream-0": workload("speed", "stream, unbuffered", "a number is handed from sender to receiver"),
  "stream-128": workload(
    "speed",
    "stream, buffer of 128",
    "a number goes from sender to receiver through a buffer of 128",
    { size: { kind: "calibrated", quick: 480 } },
  ),
  "select-2": workload(
    "speed",
    "select over 2",
    "a select receives a number from one of 2 channels, each with its own sender",
  ),
  "select-16": workload(
    "speed",
    "select over 16",
    "a select receives a number from one of 16 channels, each with its own sender",
  ),
  "select-2-one-sender": workload(
    "speed",
    "select over 2, one sender",
    "a select receives a number from one of 2 channels that one sender visits in turn",
  ),
  "select-16-one-sender": workload(
    "speed",
    "select over 16, one sender",
    "a select receives a number from one of 16 channels that one sender visits in turn",
  ),
  "for-select-2": workload(
    "use",
    "for-select loop, 2 cases",
    "a request wakes a server that blocks in a select over 2 channels, and the reply comes back",
  ),
  "for-select-15": workload(
    "use",
    "for-select loop, 15 cases",
    "a request wakes a server that blocks in a select over 15 channels, and the reply comes back",
  ),
  // The size is fixed, since the cost of a goroutine in Go grows with the number alive.
  spawn: workload(
    "speed",
    "spawn + WaitGroup",
    "start a goroutine that adds a number, and wait for it",
    { size: fixed(100_000, 10_000, 80, "at once") },
  ),
  "spawn-100": workload(
    "use",
    `spawn + WaitGroup, in groups of ${GROUP}`,
    `start a goroutine that adds a number, and wait for it with the rest of its group of ${GROUP}`,
    { size: fixed(100_000, 10_000, 200, "in all") },
  ),
  sieve: workload("speed", "prime sieve", "a number is handed to the next filter", {
    size: fixed(2_000, 200, 20, "primes found"),
    operations: handOvers,
    expected: (size) => firstPrimes(size).reduce((sum, prime) => sum + prime, 0),
  }),
  mutex: workload("speed", "mutex, uncontended", "one goroutine locks, adds one and unlocks", {
    expected: oneEach,
  }),
  "mutex-contended": workload(
    "speed",
    "mutex, contended",
    `one of ${CONTENDERS} goroutines locks, reads, yields once, writes and unlocks`,
    { expected: oneEach },
  ),
  memory: workload(
    "parked",
    "memory per parked goroutine",
    "resident bytes per goroutine parked in a receive, after a garbage collection",
    { unit: "B", size: fixed(100_000, 20_000, 100, "parked") },
  ),
  "wake-1000": workload(
    "parked",
    "wake one of 1,000 goroutines",
    "a number is sent to one of 1,000 goroutines parked on one channel",
    { size: fixed(1_000, 1_000, 100, "waiting") },
  ),
  "wake-100000": workload(
    "parked",
    "wake one of 100,000 goroutines",
    "a number is sent to one of 100,000 goroutines parked on one channel",
    { size: fixed(100_000, 100_000, 200, "waiting") },
  ),
  "timer-latency": workload(
    "latency",
    "timer latency, p99",
    "delay of a 1 ms timer while two goroutines ping-pong",
    watched,
  ),
  "stat-latency": workload(
    "latency",
    "file stat latency, p99",
    "duration of a file stat while two goroutines ping-pong",
    watched,
  ),
} as const;

export type WorkloadName = keyof typeof WORKLOADS;

export const WORKLOAD_NAMES = Object.keys(WORKLOADS) as readonly WorkloadName[];

type NameOf<K extends Kind> = {
  [Name in WorkloadName]: (typeof WORKLOADS)[Name]["kind"] extends K ? Name : never;
}[WorkloadName];

export type SpeedName = NameOf<"speed">;
export type UseName = NameOf<"use">;
export type LatencyName = NameOf<"latency">;

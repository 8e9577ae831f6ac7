/**
 * A thread workload: its name, its operation, its size for each run length, and the right answer, which the
 * runner checks here for all languages.
 *
 * Invariants: `expected` is pure; a calibrated size is a multiple of SELECT_CHANNELS; the last batch may be
 * incomplete.
 */

import { type Workload as Judged, SIZE_STEP, type Size } from "../../harness/size.ts";
import { PAYLOADS, type Payload, weightOf } from "./payload.ts";

/** A stream of one kind of payload, unbuffered or through a buffer of 128. */
export type StreamName = `stream-${0 | 128}-${Payload}`;

export type WorkloadName =
  | "ping-pong"
  | StreamName
  | "stream-128-batches"
  | "fan-out-2"
  | "fan-out-4"
  | "select-4-0"
  | "select-4-128"
  | "cpu-1"
  | "cpu-2"
  | "uneven"
  | "call"
  | "call-64"
  | "start";

export interface Workload extends Judged {
  readonly name: WorkloadName;
}

/** The number of values per batch, and of concurrent calls. */
export const BATCH = 64;
/** The capacity of a buffer, in batches. */
export const BATCHES = 16;

/** Returns the batch of numbers from `first`, all below `size`. */
export function numbersFrom(first: number, size: number): number[] {
  const numbers: number[] = [];
  for (let n = first; n < first + BATCH && n < size; n++) numbers.push(n);
  return numbers;
}

/** The number of channels in a select. */
export const SELECT_CHANNELS = 4;
/** The number of parts of the CPU-bound job, whatever the number of workers. */
export const CPU_PARTS = 16;
/** In the uneven job, each long call is followed by this many short ones, whose limit is a tenth of its own. */
export const SHORT_CALLS = 3;

function speed(
  name: WorkloadName,
  title: string,
  operation: string,
  expected: (size: number) => number,
): Workload {
  const size: Size = { kind: "calibrated", quick: 4 * SIZE_STEP };
  return { name, title, operation, unit: "ns", size, expected };
}

const sumBelow = (size: number) => weightOf("int", size);

const PAYLOAD_TITLES: Readonly<Record<Payload, string>> = {
  int: "a number",
  "bytes-64": "64 bytes",
  "bytes-1024": "1 KiB",
  object: "a small object",
  mixed: "an object of one of four shapes",
};

function stream(capacity: 0 | 128, payload: Payload): Workload {
  const what = PAYLOAD_TITLES[payload];
  const how = capacity === 0 ? "unbuffered" : "buffer of 128";
  return speed(
    `stream-${capacity}-${payload}`,
    `stream between threads, ${how}, ${what}`,
    `${what} goes from one thread to another, ${how}`,
    (size) => weightOf(payload, size),
  );
}

const all: readonly Workload[] = [
  speed(
    "ping-pong",
    "ping-pong between threads",
    "a number goes to the other thread and back: two hand-overs",
    (size) => sumBelow(size) + size,
  ),
  ...([0, 128] as const).flatMap((capacity) => PAYLOADS.map((p) => stream(capacity, p))),
  speed(
    "stream-128-batches",
    "stream between threads, numbers in batches",
    `a number goes from one thread to another in a batch of ${BATCH}, through a buffer of ${BATCHES} batches`,
    sumBelow,
  ),
  ...([2, 4] as const).map((workers) => ({
    scale: { series: "fan-out", axis: "workers", at: workers },
    ...speed(
      `fan-out-${workers}`,
      `fan-out to ${workers} threads`,
      `a number goes to any of ${workers} threads through a buffer of 128`,
      sumBelow,
    ),
  })),
  speed(
    "select-4-0",
    "select over 4 between threads, unbuffered",
    "a select receives a number from one of 4 channels; another thread sends to each in turn",
    sumBelow,
  ),
  speed(
    "select-4-128",
    "select over 4 between threads, buffers of 32",
    "the same where each channel has a buffer of 32",
    sumBelow,
  ),
  ...([1, 2] as const).map(
    (workers): Workload => ({
      name: `cpu-${workers}`,
      title: `CPU-bound, ${workers} worker${workers === 1 ? "" : "s"}`,
      operation: `count primes by trial division, in ${CPU_PARTS} parts, on ${workers} worker${workers === 1 ? "" : "s"}`,
      unit: "ms",
      size: { kind: "fixed", full: 4_000_000, brief: 1_000_000, quick: 10_000, of: "numbers" },
      scale: { series: "a CPU-bound job", axis: "workers", at: workers },
      expected: primesBelow,
    }),
  ),
  {
    name: "uneven",
    title: "uneven calls, 2 workers",
    operation: `count primes in ${CPU_PARTS} long and ${CPU_PARTS * SHORT_CALLS} short calls, all submitted at once`,
    unit: "ms",
    size: { kind: "fixed", full: 2_000_000, brief: 1_000_000, quick: 10_000, of: "numbers" },
    expected: (limit) => primesBelow(limit) + SHORT_CALLS * primesBelow(limit / 10),
  },
  speed(
    "call",
    "call to a warm worker",
    "call a function on a warm worker and wait for its result",
    sumBelow,
  ),
  speed(
    "call-64",
    "calls to a warm worker, 64 at a time",
    "the same with 64 concurrent calls",
    sumBelow,
  ),
  {
    name: "start",
    title: "first call, starting a worker",
    operation: "time from the first call in a process to its result, with the library loaded",
    unit: "ms",
    size: { kind: "fixed", full: 1, brief: 1, quick: 1, of: "call" },
    expected: () => 0,
  },
];

export const WORKLOADS = Object.fromEntries(
  all.map((workload) => [workload.name, workload]),
) as Readonly<Record<WorkloadName, Workload>>;

export const WORKLOAD_NAMES: readonly WorkloadName[] = all.map(({ name }) => name);

/** Counts the primes below `limit` with a sieve, independently of the programs. */
function primesBelow(limit: number): number {
  const composite = new Uint8Array(limit);
  let count = 0;
  for (let n = 2; n < limit; n++) {
    if (composite[n] === 1) continue;
    count++;
    for (let multiple = n * n; multiple < limit; multiple += n) composite[multiple] = 1;
  }
  return count;
}

/**
 * A thread workload: its program, its operation, its size for each run length, and the right answer, which the
 * runner checks here for all languages.
 *
 * Invariants: `expected` is pure; a calibrated size is a multiple of SELECT_CHANNELS; the last batch may be
 * incomplete.
 */

import type { Cannot, Program } from "../../harness/program.ts";
import type { RowRecord } from "../../harness/record.ts";
import { type Workload as Judged, SIZE_STEP, type Size, sumBelow } from "../../harness/size.ts";
import { PAYLOADS, type Payload, weightOf } from "./payload.ts";

type Capacity = 0 | 128;

/** The programs of a library by kind of workload. Missing ones are not supported. */
export interface Abilities {
  readonly pingPong?: Program;
  readonly stream?: (capacity: Capacity, payload: Payload) => Program | Cannot;
  readonly batches?: Program | Cannot;
  readonly fanOut?: (workers: number) => Program;
  /** `capacity` is the capacity of each channel. */
  readonly select?: (capacity: 0 | 32) => Program;
  readonly cpu?: (workers: number) => Program;
  readonly uneven?: Program;
  readonly splitSum?: Program;
  readonly mapped?: Program;
  readonly call?: Program;
  readonly calls?: Program;
}

export interface Workload extends Judged {
  /** Picks a library's program for the row, if it has one. */
  readonly programIn: (library: Abilities) => Program | Cannot | undefined;
  /** Set if the row is about calls, for which people would otherwise take a worker pool. */
  readonly isOfCalls?: true;
  /** Set to leave out the programs in other languages. */
  readonly needsNode?: true;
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

/** The number of concurrent calls of a map. */
export const MAPPED_CALLS = 16;
/** The first byte of the hash that each call of that map adds to its number. */
const HASH_BYTE = 79;

/** By default, a workload sends the numbers below its size, and finds that size itself. */
function workload(
  title: string,
  own: Pick<Workload, "operation" | "programIn"> & Partial<Workload>,
): Workload {
  const size: Size = { kind: "calibrated", quick: 4 * SIZE_STEP };
  return { title, unit: "ns", size, expected: sumBelow, ...own };
}

const PAYLOAD_TITLES: Readonly<Record<Payload, string>> = {
  int: "a number",
  "bytes-64": "64 bytes",
  "bytes-1024": "1 KiB",
  object: "a small object",
  mixed: "an object of one of four shapes",
};

/** Returns a row for each kind of payload. */
function streams<C extends Capacity>(
  capacity: C,
  records: Partial<Record<Payload, RowRecord>> = {},
): Record<`stream-${C}-${Payload}`, Workload> {
  const how = capacity === 0 ? "unbuffered" : `buffer of ${capacity}`;
  const rowOf = (payload: Payload): Workload =>
    workload(`stream between threads, ${how}, ${PAYLOAD_TITLES[payload]}`, {
      programIn: ({ stream }) => stream?.(capacity, payload),
      operation: `${PAYLOAD_TITLES[payload]} goes from one thread to another, ${how}`,
      expected: (size) => weightOf(payload, size),
      // Mixed shapes test the encoding of JavaScript's objects.
      ...(payload === "mixed" && { needsNode: true }),
      ...records[payload],
    });
  const rows = PAYLOADS.map((payload) => [`stream-${capacity}-${payload}`, rowOf(payload)]);
  return Object.fromEntries(rows);
}

function fanOutTo(workers: number): Workload {
  return workload(`fan-out to ${workers} threads`, {
    programIn: ({ fanOut }) => fanOut?.(workers),
    operation: `a number goes to any of ${workers} threads through a buffer of 128`,
    scale: { series: "fan-out", axis: "workers", at: workers },
  });
}

function primesOn(workers: number): Workload {
  const pool = `${workers} worker${workers === 1 ? "" : "s"}`;
  return workload(`CPU-bound, ${pool}`, {
    programIn: ({ cpu }) => cpu?.(workers),
    isOfCalls: true,
    operation: `count primes by trial division, in ${CPU_PARTS} parts, on ${pool}`,
    unit: "ms",
    size: { kind: "fixed", full: 4_000_000, brief: 1_000_000, quick: 10_000, of: "numbers" },
    scale: { series: "a CPU-bound job", axis: "workers", at: workers },
    expected: primesBelow,
  });
}

export const WORKLOADS = {
  "ping-pong": workload("ping-pong between threads", {
    programIn: ({ pingPong }) => pingPong,
    operation: "a number goes to the other thread and back: two handoffs",
    expected: (size) => sumBelow(size) + size,
  }),
  ...streams(0),
  ...streams(128, { object: { published: { rounds: 3, tables: { streams: {} } } } }),
  "stream-128-batches": workload("stream between threads, numbers in batches", {
    programIn: ({ batches }) => batches,
    operation: `a number goes from one thread to another in a batch of ${BATCH}, through a buffer of ${BATCHES} batches`,
  }),
  "fan-out-2": fanOutTo(2),
  "fan-out-4": fanOutTo(4),
  "select-4-0": workload("select over 4 between threads, unbuffered", {
    programIn: ({ select }) => select?.(0),
    operation:
      "a select receives a number from one of 4 channels; another thread sends to each in turn",
  }),
  "select-4-128": workload("select over 4 between threads, buffers of 32", {
    programIn: ({ select }) => select?.(32),
    operation: "the same where each channel has a buffer of 32",
  }),
  "cpu-1": primesOn(1),
  "cpu-2": primesOn(2),
  uneven: workload("uneven calls, 2 workers", {
    programIn: ({ uneven }) => uneven,
    isOfCalls: true,
    // Uneven calls test the scheduling of pools.
    programs: ["ours-async", "piscina", "tinypool"],
    operation: `count primes in ${CPU_PARTS} long and ${CPU_PARTS * SHORT_CALLS} short calls, all submitted at once`,
    unit: "ms",
    size: { kind: "fixed", full: 2_000_000, brief: 1_000_000, quick: 10_000, of: "numbers" },
    expected: (limit) => primesBelow(limit) + SHORT_CALLS * primesBelow(limit / 10),
  }),
  "split-sum": workload("sum of a shared array, half on a worker", {
    programIn: ({ splitSum }) => splitSum,
    isOfCalls: true,
    programs: ["ours-async", "piscina"],
    operation:
      "a warm worker adds up one half of a SharedArrayBuffer, and the main thread the other",
    unit: "ms",
    size: { kind: "fixed", full: 4_000_000, brief: 4_000_000, quick: 10_000, of: "numbers" },
    published: { rounds: 4, tables: { "fork-join": {} } },
  }),
  "map-context": workload("map on 2 workers, with a context for each call", {
    programIn: ({ mapped }) => mapped,
    isOfCalls: true,
    programs: ["ours-async", "piscina"],
    operation: `a map makes ${MAPPED_CALLS} calls at a time, each of which polls its own context and hashes 16 KiB; piscina runs under p-map, with a signal for each call`,
    expected: (size) => sumBelow(size) + size * HASH_BYTE,
    published: { rounds: 4, tables: { "mapped-calls": {} } },
  }),
  call: workload("call to a warm worker", {
    programIn: ({ call }) => call,
    isOfCalls: true,
    operation: "call a function on a warm worker and wait for its result",
  }),
  "call-64": workload("calls to a warm worker, 64 at a time", {
    programIn: ({ calls }) => calls,
    isOfCalls: true,
    operation: "the same with 64 concurrent calls",
  }),
  start: workload("first call, starting a worker", {
    programIn: ({ call }) => call,
    isOfCalls: true,
    operation: "time from the first call in a process to its result, with the library loaded",
    unit: "ms",
    size: { kind: "fixed", full: 1, brief: 1, quick: 1, of: "call" },
  }),
};

export type WorkloadName = keyof typeof WORKLOADS;

export const WORKLOAD_NAMES = Object.keys(WORKLOADS) as readonly WorkloadName[];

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

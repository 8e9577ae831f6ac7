/** The workloads of the everyday suite. Each program returns the sum of the numbers below its size. */

import type { Publication } from "../../harness/record.ts";
import { count as countText, type Size, sumBelow, type Workload } from "../../harness/size.ts";

/** Our program comes first. */
type Programs = readonly [ours: string, ...others: string[]];

export interface Task extends Workload {
  readonly programs: Programs;
  /** Set to wait until its worker threads have reached their steady speed. */
  readonly warmsUpWorkers?: boolean;
}

/** The number of concurrent calls to a worker. */
export const IN_FLIGHT = 4;

/** The workers and the jobs of a batch, and the work of each job. */
export const POOL_SIZE = 2;
export const BATCH_SIZE = 200;
export const ITERATIONS = { short: 400, medium: 2_000, long: 4_000 } as const;

function against(rival: string, title: string, operation: string, count: number, of: string): Task {
  const size: Size = { kind: "fixed", quick: Math.min(count, 40), brief: count, full: count, of };
  const programs = ["ours", rival] as const;
  return { title, operation, unit: "ns", clock: "processor", size, expected: sumBelow, programs };
}

function keyed(title: string, keys: string): Task {
  const operation = `a call waits for its key's only permit, with ${keys}`;
  return {
    ...against("p-limit", `limit for ${title}`, operation, 10_000, "calls at once"),
    note: "p-limit has a Map with a limiter for each key, and drops a limiter when it is idle.",
    programs: ["ours", "p-limit", "async-lock"],
  };
}

/** The options of piscina that differ from its defaults. */
export function piscinaOptions(workers: number): Readonly<Record<string, number | boolean>> {
  const threads = { minThreads: workers, maxThreads: workers };
  return { ...threads, concurrentTasksPerWorker: IN_FLIGHT, recordTiming: false };
}

/** Both libraries have a program for each `use` of workers. */
function onWorkers(
  use: "sparse" | "worker" | "pool",
  title: string,
  operation: string,
  count: number,
): Task {
  const workers = use === "pool" ? POOL_SIZE : 1;
  const options = Object.entries(piscinaOptions(workers)).map((entry) => entry.join(": "));
  return {
    ...against("piscina", title, operation, count, "calls"),
    note: `piscina runs with ${options.join(", ")}; we run with GOMAXPROCS(${workers}).`,
    programs: [`ours-${use}`, `piscina-${use}`],
    // Sparse calls would take minutes to get there, so their programs decide on the warm-up.
    warmsUpWorkers: use !== "sparse",
  };
}

/** A job runs PBKDF2, because the speed of a loop in JavaScript varies too much between processes. */
function jobs(iterations: number): Task {
  const work = `${countText(iterations)} iterations of PBKDF2`;
  const title = `one of ${BATCH_SIZE} jobs on ${POOL_SIZE} workers, ${work}`;
  const operation = `one job of a batch, which runs ${work} on one of ${POOL_SIZE} workers`;
  return onWorkers("pool", title, operation, BATCH_SIZE);
}

function echo(value: string, count: number): Task {
  const operation = `${value}: to a worker and back, ${IN_FLIGHT} calls at a time`;
  return onWorkers("worker", `to a worker and back, ${value}`, operation, count);
}

function withContext(task: Task, what: string, ...morePrograms: readonly string[]): Task {
  return {
    ...task,
    title: `${task.title}, with ${what}`,
    operation: `${task.operation}, with ${what}`,
    note: `${task.note} In place of a context, piscina has an AbortSignal.`,
    programs: [...task.programs, ...morePrograms],
  };
}

const inTasks = (at: number): Publication => ({ rounds: 4, tables: { tasks: { at } } });
const inWorkers = (at: number, rounds = 3): Publication => ({
  rounds,
  tables: { workers: { at } },
});

const SMALL_CALLS = onWorkers(
  "worker",
  "small worker calls, back to back",
  "a small object goes to a worker and back, one call at a time",
  256,
);

// biome-ignore format: a row's workload on one line, and its publication on the next
export const WORKLOADS = {
  "map-source": {
    ...against("p-map", "map over an async source", "a number from an async generator passes a map of 8 calls at a time, to a loop", 2000, "numbers"),
    published: inTasks(3),
  },
  "map-small": {
    ...against("p-map", "map of 4 items", "a map of 4 items, 2 at a time, that can be cancelled", 500, "maps"),
    published: {
      ...inTasks(4),
      readme: { at: 3, label: "Map of 4 items", short: "Map of 4 items", task: "short maps", ours: "ours", rivals: { "p-map": "p-map" } },
    },
  },
  "map-signals": {
    ...against("p-map", "map of 4 items, with a signal for each call", "a map of 4 items, 2 at a time, whose calls each read an AbortSignal of their own", 200, "maps"),
    published: inTasks(5),
  },
  retry: {
    ...against("p-retry", "retry that succeeds", "a call succeeds at its first attempt", 2000, "calls"),
    published: inTasks(6),
  },
  "retry-context": {
    ...against("p-retry", "retry that can be cancelled", "a call that can be cancelled succeeds at its first attempt", 2000, "calls"),
    published: inTasks(7),
  },
  "retry-signals": {
    ...against("p-retry", "retry, with a signal for each attempt", "a call reads an AbortSignal of its own, and succeeds at its first attempt", 1000, "calls"),
    published: inTasks(8),
  },
  limit: {
    ...against("p-limit", "concurrency limit", "a call waits for one of 8 permits", 10_000, "calls at once"),
    published: inTasks(1),
  },
  priorities: {
    ...against("p-queue", "concurrency limit with priorities", "a call with one of 10 priorities waits for one of 8 permits", 10_000, "calls at once"),
    published: inTasks(2),
  },
  "keys-few": keyed("one of 10 keys", "10 keys, each of which many calls wait for"),
  "keys-million": keyed("one of a million keys", "a million keys, each of which is used once in a while"),
  spawn: {
    ...against("effection", "start and join, generators", "a generator starts, adds its number and ends", 2000, "generators"),
    published: { rounds: 4 },
  },
  "ping-pong": {
    ...against("effection", "buffered ping-pong, generators", "a number goes to another generator and back, over two buffered channels", 2000, "numbers"),
    published: inTasks(9),
  },
  "sparse-calls": {
    ...onWorkers("sparse", "one worker call per millisecond, during warm-up", "a number goes to a worker and back, then the caller sleeps for 1 ms", 20),
    published: inWorkers(1, 4),
  },
  "sparse-calls-warm": {
    ...onWorkers("sparse", "one worker call per millisecond, after warm-up", "a number goes to a warmed-up worker and back, then the caller sleeps for 1 ms", 20),
    published: inWorkers(2, 4),
  },
  "small-calls": { ...SMALL_CALLS, published: inWorkers(3) },
  "echo-ascii": { ...echo("100 kB of ASCII", 32), published: inWorkers(6) },
  "echo-text": { ...echo("100 kB of text with a few €", 32), published: inWorkers(7) },
  "echo-records": { ...echo("1,000 records with a Date", 8), published: inWorkers(8) },
  "echo-bytes": { ...echo("1 MB, copied", 16), published: inWorkers(4) },
  "echo-transfer": { ...echo("1 MB, transferred", 64), published: inWorkers(5) },
  "jobs-short": { ...jobs(ITERATIONS.short), published: inWorkers(9) },
  "jobs-long": { ...jobs(ITERATIONS.long), published: inWorkers(10) },
  "small-calls-context": withContext(SMALL_CALLS, "one context"),
  "jobs-context": withContext(jobs(ITERATIONS.medium), "one context", "ours-no-context"),
  "jobs-context-each": withContext(jobs(ITERATIONS.medium), "a context each", "ours-no-context"),
  "worker-generator": onWorkers("worker", "a value from a generator on a worker", "a generator with a context yields a small object; piscina, which has no generators, makes a call for each", 256),
} as const satisfies Readonly<Record<string, Task>>;

export type WorkloadName = keyof typeof WORKLOADS;

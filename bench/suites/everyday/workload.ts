/** The workloads of the everyday suite. Each program returns the sum of the numbers below its size. */

import { count as countText, type Size, sumBelow, type Workload } from "../../harness/size.ts";

function repeated(title: string, operation: string, count: number, of: string): Workload {
  const size: Size = { kind: "fixed", quick: Math.min(count, 40), brief: count, full: count, of };
  return { title, operation, unit: "ns", clock: "processor", size, expected: sumBelow };
}

/** The options of piscina that differ from its defaults. */
export function piscinaOptions(workers: number): Readonly<Record<string, number>> {
  return { minThreads: workers, maxThreads: workers, concurrentTasksPerWorker: IN_FLIGHT };
}

function onWorkers(workers: number, title: string, operation: string, count: number): Workload {
  const options = Object.entries(piscinaOptions(workers)).map((entry) => entry.join(": "));
  const note = `piscina runs with ${options.join(", ")}; we run with GOMAXPROCS(${workers}).`;
  return { ...repeated(title, operation, count, "calls"), note };
}

/** A job runs PBKDF2, because the speed of a loop in JavaScript varies too much between processes. */
function jobs(iterations: number): Workload {
  const work = `${countText(iterations)} iterations of PBKDF2`;
  const operation = `one job of a batch, which runs ${work} on one of ${POOL_SIZE} workers`;
  return onWorkers(
    POOL_SIZE,
    `one of ${BATCH_SIZE} jobs on ${POOL_SIZE} workers, ${work}`,
    operation,
    BATCH_SIZE,
  );
}

function echo(value: string, count: number): Workload {
  const operation = `${value}: to a worker and back, ${IN_FLIGHT} calls at a time`;
  return onWorkers(1, `to a worker and back, ${value}`, operation, count);
}

/** The number of concurrent calls to a worker. */
export const IN_FLIGHT = 4;

/** The workers and the jobs of a batch, and the work of each job. */
export const POOL_SIZE = 2;
export const BATCH_SIZE = 200;
export const ITERATIONS = { short: 400, medium: 2_000, long: 4_000 } as const;

export const ECHOES = {
  "echo-ascii": echo("100 kB of ASCII", 32),
  "echo-text": echo("100 kB of text with a few €", 32),
  "echo-records": echo("1,000 records with a Date", 8),
  "echo-bytes": echo("1 MB, copied", 16),
  "echo-transfer": echo("1 MB, transferred", 64),
} as const;

/** The rows that the published results have. */
export const PUBLISHED = {
  "map-source": repeated(
    "map over an async source",
    "a number from an async generator passes a map of 8 calls at a time, to a loop",
    2000,
    "numbers",
  ),
  "map-small": repeated(
    "map of 4 items",
    "a map of 4 items, 2 at a time, that can be cancelled",
    500,
    "maps",
  ),
  "map-signals": repeated(
    "map of 4 items, with a signal for each call",
    "a map of 4 items, 2 at a time, whose calls each read an AbortSignal of their own",
    200,
    "maps",
  ),
  retry: repeated("retry that succeeds", "a call succeeds at its first attempt", 2000, "calls"),
  "retry-context": repeated(
    "retry that can be cancelled",
    "a call that can be cancelled succeeds at its first attempt",
    2000,
    "calls",
  ),
  "retry-signals": repeated(
    "retry, with a signal for each attempt",
    "a call reads an AbortSignal of its own, and succeeds at its first attempt",
    1000,
    "calls",
  ),
  limit: repeated(
    "concurrency limit",
    "a call waits for one of 8 permits",
    10_000,
    "calls at once",
  ),
  priorities: repeated(
    "concurrency limit with priorities",
    "a call with one of 10 priorities waits for one of 8 permits",
    10_000,
    "calls at once",
  ),
  spawn: repeated(
    "start and join, generators",
    "a generator starts, adds its number and ends",
    2000,
    "generators",
  ),
  "ping-pong": repeated(
    "ping-pong, generators",
    "a number goes to another generator and back, over two buffered channels",
    2000,
    "numbers",
  ),
  "sparse-calls": onWorkers(
    1,
    "one worker call per millisecond, during warm-up",
    "a number goes to a worker and back, then the caller sleeps for 1 ms",
    20,
  ),
  "sparse-calls-warm": onWorkers(
    1,
    "one worker call per millisecond, after warm-up",
    "a number goes to a warmed-up worker and back, then the caller sleeps for 1 ms",
    20,
  ),
  "small-calls": onWorkers(
    1,
    "small worker calls, back to back",
    "a small object goes to a worker and back, one call at a time",
    256,
  ),
  ...ECHOES,
  "jobs-short": jobs(ITERATIONS.short),
  "jobs-long": jobs(ITERATIONS.long),
} as const satisfies Readonly<Record<string, Workload>>;

function withContext({ title, operation, note, ...rest }: Workload, what: string): Workload {
  return {
    ...rest,
    title: `${title}, with ${what}`,
    operation: `${operation}, with ${what}`,
    note: `${note} In place of a context, piscina has an AbortSignal.`,
  };
}

export const WORKLOADS = {
  ...PUBLISHED,
  "small-calls-context": withContext(PUBLISHED["small-calls"], "one context"),
  "jobs-context": withContext(jobs(ITERATIONS.medium), "one context"),
  "jobs-context-each": withContext(jobs(ITERATIONS.medium), "a context each"),
  "worker-generator": onWorkers(
    1,
    "a value from a generator on a worker",
    "a generator with a context yields a small object; piscina, which has no generators, makes a call for each",
    256,
  ),
} as const satisfies Readonly<Record<string, Workload>>;

export type WorkloadName = keyof typeof WORKLOADS;
export type EchoName = keyof typeof ECHOES;

/** The programs of a row. */
export function programsOf(name: WorkloadName): readonly [ours: string, ...others: string[]] {
  if (name.startsWith("jobs-context")) return ["ours-pool", "piscina-pool", "ours-no-context"];
  if (name.startsWith("jobs")) return ["ours-pool", "piscina-pool"];
  if (name in ECHOES || name.startsWith("small-calls") || name === "worker-generator")
    return ["ours-worker", "piscina-worker"];
  if (name.startsWith("sparse-calls")) return ["ours-sparse", "piscina-sparse"];
  if (name.startsWith("retry")) return ["ours", "p-retry"];
  if (name === "limit") return ["ours", "p-limit"];
  if (name === "priorities") return ["ours", "p-queue"];
  return ["ours", name.startsWith("map") ? "p-map" : "effection"];
}

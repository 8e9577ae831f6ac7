/** The parts that the programs of all libraries share, so that they do the same work. */

import { setTimeout as sleep } from "node:timers/promises";
import type { Program } from "../../harness/program.ts";
import { type Job, keyOf, type User, userOf } from "./job.ts";
import { BATCH_SIZE, IN_FLIGHT, ITERATIONS, type WorkloadName } from "./workload.ts";

/** The programs of a library. */
export type ProgramSet = Readonly<Partial<Record<WorkloadName, Program>>>;

type Step = (n: number) => PromiseLike<number>;

export const same = async (n: number): Promise<number> => n;

/** Like `same`, for a call that checks its signal. It adds no listener. */
export function sameUnlessAborted(n: number, signal: AbortSignal): Promise<number> {
  signal.throwIfAborted();
  return same(n);
}

/** Gives `call` a signal of its own, which is aborted with `parent` or if the call fails. p-map and p-retry have none. */
export async function withOwnSignal<T>(
  parent: AbortSignal,
  call: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const abort = (): void => controller.abort(parent.reason);
  parent.addEventListener("abort", abort);
  try {
    return await call(controller.signal);
  } catch (error) {
    controller.abort(error);
    throw error;
  } finally {
    parent.removeEventListener("abort", abort);
  }
}

export async function* counting(size: number): AsyncGenerator<number> {
  for (let n = 0; n < size; n++) yield n;
}

export async function sumOf(values: AsyncIterable<number>): Promise<number> {
  let sum = 0;
  for await (const n of values) sum += n;
  return sum;
}

/** Runs the steps in `lanes` concurrent loops. */
export function inLanes(lanes: number, step: Step): Program {
  return async (size) => {
    let [next, sum] = [0, 0];
    const lane = async () => {
      while (next < size) {
        const n = await step(next++);
        sum += n;
      }
    };
    await Promise.all(Array.from({ length: lanes }, lane));
    return sum;
  };
}

export function allAtOnce(step: Step): Program {
  return async (size) => {
    const numbers = await Promise.all(Array.from({ length: size }, (_, n) => step(n)));
    return numbers.reduce((sum, n) => sum + n, 0);
  };
}

/** The rows in which calls with equal keys take turns. Each run goes on with the next keys. */
export function keyedCalls(step: (key: string, n: number) => PromiseLike<number>): ProgramSet {
  const over = (keys: number, next = 0): Program =>
    allAtOnce((n) => step(`key ${next++ % keys}`, n));
  return { "keys-few": over(10), "keys-million": over(1_000_000) };
}

export function priorityOf(n: number): number {
  return (n * 7) % 10;
}

/** A worker that returns its argument. */
export interface Echo {
  copy<T>(value: T): Promise<T>;
  move(bytes: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer>>;
}

const WARM_UP_CALLS = 10_000;

/** At one call per millisecond, the harness's own warm-up ends before V8 has optimised the calls. So this adds fast ones. */
function warmed(program: Program, fastCalls: Program): Program {
  let runs = 0;
  return async (size) => {
    // The second run is still within the harness's warm-up, and a quick check makes only one.
    if (++runs === 2) await fastCalls(WARM_UP_CALLS);
    return program(size);
  };
}

export function sparseCalls(worker: Echo): ProgramSet {
  const sparse = inLanes(1, async (n) => sleep(1, await worker.copy(n)));
  const dense = inLanes(1, (n) => worker.copy(n));
  return { "sparse-calls": sparse, "sparse-calls-warm": warmed(sparse, dense) };
}

/** Calls a worker with one small object at a time. */
export function smallCalls(copy: (user: User) => PromiseLike<unknown>): Program {
  return inLanes(1, async (id) => ((await copy(userOf(id))) as User).id);
}

// Split and joined, which gives a flat string, as reading a file does.
const prose = (mark: string): string =>
  `${"The quick brown fox jumps over the lazy dog. ".repeat(22)}and so on${mark}`
    .repeat(100)
    .split("")
    .join("");

const records = () =>
  Array.from({ length: 1000 }, (_, id) => ({
    id,
    name: `user ${id}`,
    email: `user${id}@example.com`,
    active: true,
    score: id / 7,
    tags: ["a", "b"],
    at: new Date(1.7e12 + id),
  }));

const megabyte = (): Uint8Array<ArrayBuffer> => new Uint8Array(1 << 20).fill(3);

export function echoes(worker: Echo): ProgramSet {
  function copied<T>(make: () => T, sample: (value: T) => unknown): Program {
    let value: T | undefined;
    return inLanes(IN_FLIGHT, async (n) => {
      value ??= make();
      return sample(await worker.copy(value)) === sample(value) ? n : Number.NaN;
    });
  }
  const lastCharacter = (text: string) => text.at(-1);
  const spare: Uint8Array<ArrayBuffer>[] = [];
  return {
    "small-calls": smallCalls((user) => worker.copy(user)),
    "echo-ascii": copied(() => prose("."), lastCharacter),
    "echo-text": copied(() => prose("€"), lastCharacter),
    "echo-records": copied(records, (all) => all.at(-1)?.at.getTime()),
    "echo-bytes": copied(megabyte, (bytes) => bytes.at(-1)),
    "echo-transfer": inLanes(IN_FLIGHT, async (n) => {
      const bytes = await worker.move(spare.pop() ?? megabyte());
      spare.push(bytes);
      return bytes.at(-1) === 3 ? n : Number.NaN;
    }),
  };
}

type RunJob = (job: Job) => PromiseLike<string>;

/** Submits all jobs at once, and checks each key. */
function batch(run: RunJob, iterations: number): Program {
  const jobs = ["one", "two", "three"].map((password) => ({ password, iterations }));
  const keys = jobs.map(keyOf);
  return allAtOnce(async (n) =>
    (await run(jobs[n % jobs.length] as Job)) === keys[n % jobs.length] ? n : Number.NaN,
  );
}

export function batches(run: RunJob): ProgramSet {
  return { "jobs-short": batch(run, ITERATIONS.short), "jobs-long": batch(run, ITERATIONS.long) };
}

/** Jobs of about a millisecond. They share one context, or each has its own, as a server has for each request. */
export function batchesWithContext(runInShared: RunJob, runInOwn: RunJob): ProgramSet {
  const warmBatch = (run: RunJob): Program => {
    const tiny = batch(run, 1);
    // Several batches, because a single one of all the calls would grow the heap.
    const fastCalls: Program = (calls) =>
      inLanes(1, async () => tiny(BATCH_SIZE))(calls / BATCH_SIZE);
    return warmed(batch(run, ITERATIONS.medium), fastCalls);
  };
  return { "jobs-context": warmBatch(runInShared), "jobs-context-each": warmBatch(runInOwn) };
}

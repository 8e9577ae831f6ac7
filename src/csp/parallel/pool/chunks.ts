/**
 * Both sides of a call that runs a chunk of the jobs of `mapParallel` (csp/sync/chunks.ts).
 *
 * The call ends with the outcome of the last job that it runs, and a *report* has the results before that. So an error, or a result
 * that is large, transferred or unable to cross, takes the same way as in any call, and affects no other job.
 *
 * Invariants:
 * - A result is copied before the next job begins, which may reuse its objects. One that cannot be copied here ends the chunk.
 * - No job begins after the context has ended, or after the chunk has taken CHUNK_MS.
 * - A chunk is marked by the place of its function, so no arguments can make a plain call look like one.
 */

import { isThenable } from "../../../runtime/goroutines/goroutine.ts";
import { attempt } from "../../../runtime/platform/host.ts";
import { WaitQueue } from "../../../runtime/scheduler/waiter.ts";
import {
  type Copy,
  currentAgent,
  type Place,
  type PortableFunction,
  SmallCopier,
  warnIfStream,
} from "../../../workers/index.ts";
import type { Context } from "../../context/context.ts";
import { callAsync } from "../../sync/call.ts";
import { CHUNK_BYTES, type ChunkCaller, type ChunkEnd } from "../../sync/chunks.ts";
import { type SharedChan, sharedChan } from "../shared/chan.ts";

const CHUNK_MS = 10;

/** The place of a function, which may ask a worker for the form that runs chunks. */
export interface CalledPlace extends Place {
  readonly runsChunks?: true;
}

type Report = Omit<ChunkEnd, "last">;
/** It begins like the arguments of a plain call, for the sake of `transfer` and of error messages. */
type Chunk = [
  first: unknown,
  ctx: Context,
  others: unknown[],
  reports: SharedChan<Report> | undefined,
];

const NO_REPORT: Report = { results: [], bytes: 0, fit: 1 };
const inGenerator = new WaitQueue("mapParallel", { describe: () => "" });

let copier: SmallCopier | undefined;

function copyOf(value: unknown): Copy | undefined {
  return (copier ??= new SmallCopier(currentAgent().handles)).copy(value);
}

/** Returns the caller's side. `start` calls the function that `chunkRunner` makes. */
export function chunkCaller(
  start: (chunk: Chunk) => Promise<unknown>,
  workers: () => number,
): ChunkCaller {
  return {
    workers,
    copy(item) {
      warnIfStream(item);
      return copyOf(item);
    },
    async call([first, ...others], ctx) {
      // While shared memory is full, a single job needs no report, and its call waits for room like any other.
      const reports = attempt(() => sharedChan<Report>(1));
      const chunk: Chunk = [first, ctx, reports ? others : [], reports];
      const [last] = await Promise.allSettled([Promise.try(start, chunk)]);
      try {
        return { ...(reports?.tryRecv() ?? NO_REPORT), last };
      } catch (reason) {
        // The worker has died while it reported, or a result cannot be read here. Nobody knows which jobs have run.
        const failure = { status: "rejected", reason } as const;
        return { ...NO_REPORT, last: last.status === "rejected" ? last : failure };
      }
    },
  };
}

/** Returns the function that a worker runs for the chunks of `fn`. It has the same name. */
export function chunkRunner(fn: PortableFunction): PortableFunction {
  async function run(...[first, ctx, others, reports]: Chunk): Promise<unknown> {
    const beganMs = performance.now();
    const results: unknown[] = [];
    let bytes = 0;
    let fullness = 1;
    try {
      for (let item = first; ; item = others[results.length - 1]) {
        const ended = ctx.err();
        if (ended !== undefined) throw ended;
        let result = callAsync(fn, inGenerator, item, ctx);
        if (typeof result === "object" && result !== null && isThenable(result))
          result = await result;
        const copy = copyOf(result);
        bytes += copy?.bytes ?? CHUNK_BYTES;
        fullness = Math.max((performance.now() - beganMs) / CHUNK_MS, bytes / CHUNK_BYTES);
        if (copy === undefined) return result;
        if (fullness >= 1 || results.length === others.length) return copy.value;
        results.push(copy.value);
      }
    } finally {
      const report = { results, bytes, fit: (results.length + 1) / fullness };
      // It waits only for memory, since another job could meanwhile reuse the last result.
      if (reports && !attempt(() => reports.trySend(report))) await reports.send(report);
    }
  }
  return Object.defineProperty(run, "name", { value: fn.name });
}

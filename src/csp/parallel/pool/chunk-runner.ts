/**
 * The worker's side of a call that runs a chunk of jobs (csp/chunk-protocol.ts).
 *
 * The small results go back together in a *report*. An error, or a result that is large, transferred
 * or unable to cross, ends the chunk and is the outcome of its call. So it takes the same way as in
 * any call, and affects no other job.
 *
 * Invariants:
 * - A result is packed before the next job begins, which may reuse its objects.
 * - No job begins after the context has ended, or after the chunk has taken CHUNK_MS.
 * - Each job is counted before it begins, and no further one begins once the caller has closed the
 *   count. So the caller can learn which jobs have begun, even from a busy or dead worker.
 * - A chunk is marked by the place of its function, so no arguments can make a plain call look
 *   like one.
 */

import { isThenable } from "../../../runtime/goroutines/goroutine.ts";
import { isolate } from "../../../runtime/platform/async-context.ts";
import { attempt } from "../../../runtime/platform/host.ts";
import { WaitQueue } from "../../../runtime/scheduler/waiter.ts";
import {
  Bundle,
  BundleReader,
  type Packed,
  type Place,
  type PortableFunction,
} from "../../../workers/index.ts";
import { CHUNK_BYTES, type Measures } from "../../chunk-protocol.ts";
import type { Context } from "../../context/context.ts";
import { callAsync } from "../../sync/call.ts";
import type { AtomicInt32 } from "../shared/atomics.ts";
import type { SharedChan } from "../shared/chan.ts";

export const CHUNK_MS = 50;
/** The value of a closed count. It stays negative when the worker adds one. */
export const CLOSED = -2;

/** The place of a function, which may ask a worker for the form that runs chunks. */
export interface CalledPlace extends Place {
  readonly runsChunks?: true;
}

export interface Report extends Measures {
  readonly results: Packed;
  /** True if one more job has ended, whose outcome is that of the call. */
  readonly hasLast: boolean;
}

/**
 * The arguments of the call. They begin like those of a plain call, for the sake of `transfer` and
 * of error messages. The first is the item if that travels alone.
 */
export type Chunk = [alone: unknown, ctx: Context, parts: ChunkParts];

interface ChunkParts {
  /** Undefined if shared memory is full. */
  readonly reports: SharedChan<Report> | undefined;
  /** The items, unless one travels alone. */
  readonly items?: Packed;
  /** The count of the jobs that have begun, if there are several. */
  readonly begun?: AtomicInt32 | undefined;
}

/** The wait of a chunk whose job is a generator, which runs as a goroutine of its own. */
const generatorJobs = new WaitQueue("mapParallel", { describe: () => "a job" });

/** The numbers of chunks that have begun and ended on this thread. */
const chunks = { begun: 0, ended: 0 };

/** Returns the function that a worker runs for the chunks of `fn`. It has the same name. */
export function chunkRunner(fn: PortableFunction): PortableFunction {
  // A result needs no further memory for a shared buffer that this worker has had before.
  const knownBuffers = new WeakSet<object>();
  async function run(...[alone, ctx, parts]: Chunk): Promise<unknown> {
    const { reports, items: packed, begun } = parts;
    const beganMs = performance.now();
    const endedBefore = chunks.ended;
    chunks.begun++;
    const items = packed && new BundleReader(packed);
    for (const buffer of packed?.buffers.flat() ?? []) if (buffer) knownBuffers.add(buffer);
    const results = new Bundle(knownBuffers);
    const claimJob = () => begun === undefined || begun.add(1) > 0;
    let jobs = 0;
    let resultBytes = 0;
    // The chunk is full at 1.
    let fullness = 0;
    try {
      claimJob(); // the caller closes the count only after the first
      do {
        jobs++;
        const error = ctx.err();
        if (error !== undefined) throw error;
        let result = isolate(callAsync, fn, generatorJobs, items ? items.next() : alone, ctx);
        if (typeof result === "object" && result !== null && isThenable(result))
          result = await result;
        const bytes = reports && results.add(result);
        resultBytes += bytes ?? CHUNK_BYTES;
        fullness = Math.max((performance.now() - beganMs) / CHUNK_MS, resultBytes / CHUNK_BYTES);
        if (bytes === undefined) return result;
      } while (fullness < 1 && items?.isDone === false && claimJob());
      return undefined;
    } finally {
      const hasLast = jobs > results.length;
      const report: Report = {
        results: results.slice(0, results.length),
        hasLast,
        resultBytes,
        // After a failure, a chunk of over twice this length would probably be sent in vain.
        jobsPerChunk: jobs / (hasLast ? Math.max(fullness, 0.5) : fullness),
        hasOverlapped: chunks.begun > endedBefore + 1,
      };
      chunks.ended++;
      // It waits only for memory, since another job could meanwhile reuse the last result.
      if (reports && !attempt(() => reports.trySend(report))) await reports.send(report);
    }
  }
  return Object.defineProperty(run, "name", { value: fn.name });
}

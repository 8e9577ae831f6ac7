/**
 * The caller's side of a call that runs a chunk of jobs; chunk-runner.ts describes the exchange.
 *
 * Invariants:
 * - If the report is lost, as when the worker dies, exactly the jobs that have begun fail. The
 *   first job always counts as begun, so every chunk makes progress.
 * - While shared memory is full, a chunk has one job, and its call waits for room like any other.
 */

import { attempt, realTimer } from "../../../runtime/platform/host.ts";
import { Bundle, BundleReader, warnIfStream } from "../../../workers/index.ts";
import type { ChunkCaller, ChunkEnd, PackedItems } from "../../chunk-protocol.ts";
import type { Context } from "../../context/context.ts";
import { AtomicInt32 } from "../shared/atomics.ts";
import { sharedChan } from "../shared/chan.ts";
import { CHUNK_MS, type Chunk, CLOSED, type Report } from "./chunk-runner.ts";

/** A job that is seen running at two checks of its chunk holds up the jobs behind it. */
const CHECK_MS = 2 * CHUNK_MS;

// Workers run in real time, whatever timers a test has faked.
const setInterval = realTimer("setInterval");
const clearInterval = realTimer("clearInterval");

/** Calls the function that `chunkRunner` makes. */
type Start = (chunk: Chunk) => Promise<unknown>;

const newReports = () => attempt(() => sharedChan<Report>(1));

export function chunkCaller(start: Start, workers: () => number): ChunkCaller {
  return {
    workers,
    newItems: (countedBuffers) => new Items(start, countedBuffers),
    callAlone: (item, ctx: Context) =>
      callChunk(start, [item, ctx, { reports: newReports() }], () => 1),
  };
}

class Items extends Bundle implements PackedItems {
  readonly #start: Start;

  constructor(start: Start, countedBuffers: WeakSet<object>) {
    super(countedBuffers);
    this.#start = start;
  }

  override add(item: unknown): number | undefined {
    warnIfStream(item);
    return super.add(item);
  }

  call(
    from: number,
    count: number,
    ctx: Context,
    onStuck: (begun: number) => void,
  ): Promise<ChunkEnd> {
    const reports = newReports();
    const begun = reports && count > 1 ? attempt(() => new AtomicInt32()) : undefined;
    const items = this.slice(from, from + (begun ? count : 1));
    const chunk: Chunk = [undefined, ctx, { reports, items, begun }];
    if (begun === undefined) return callChunk(this.#start, chunk, () => 1);

    let finalCount: number | undefined;
    const close = () => (finalCount ??= Math.max(1, begun.swap(CLOSED)));
    let lastCount = 0;
    const checks = setInterval(() => {
      const countNow = begun.load();
      const isStuck = countNow > 0 && countNow === lastCount;
      lastCount = countNow;
      if (!isStuck) return;
      clearInterval(checks);
      onStuck(close());
    }, CHECK_MS);
    return callChunk(this.#start, chunk, close).finally(() => clearInterval(checks));
  }
}

/** Makes the call. `close` lets no further job begin, and returns the number that have begun. */
async function callChunk(start: Start, chunk: Chunk, close: () => number): Promise<ChunkEnd> {
  const [outcome] = await Promise.allSettled([Promise.try(start, chunk)]);
  const { reports } = chunk[2];
  try {
    // A report that was sent may still have to wait for its shared buffers.
    const report = reports?.len ? (reports.tryRecv() ?? (await reports.recv())) : undefined;
    return report === undefined ? endWithoutReport(outcome, close()) : endOf(report, outcome);
  } catch (reason) {
    // If the worker has died while it reported, the error of the call says so.
    const failure = { status: "rejected", reason } as const;
    return endWithoutReport(outcome.status === "rejected" ? outcome : failure, close());
  }
}

function endOf(report: Report, last: PromiseSettledResult<unknown>): ChunkEnd {
  const results: unknown[] = [];
  const errors = new Map<number, unknown>();
  for (const reader = new BundleReader(report.results); !reader.isDone;) {
    try {
      results.push(reader.next());
    } catch (error) {
      // It may be nested too deeply for the stack of this thread.
      errors.set(results.push(undefined) - 1, error);
    }
  }
  if (report.hasLast) results.push(last.status === "fulfilled" ? last.value : undefined);
  // Without such a job, the worker has died after its report. That must not go unnoticed either.
  if (last.status === "rejected") errors.set(results.length - 1, last.reason);
  return { ...report, results, errors };
}

/** Gives the outcome of the call to every job that has begun. Only a lone job can succeed so. */
function endWithoutReport(outcome: PromiseSettledResult<unknown>, begun: number): ChunkEnd {
  const measures = { resultBytes: 0, jobsPerChunk: 1, hasOverlapped: false };
  if (outcome.status === "fulfilled")
    return { ...measures, results: [outcome.value], errors: new Map() };
  const results = Array.from({ length: begun });
  return { ...measures, results, errors: new Map(results.map((_, at) => [at, outcome.reason])) };
}

/**
 * One run of `mapParallel`. One goroutine reads the source and queues a job for each item, and another delivers the results.
 *
 * Nobody knows how long a job takes until it has run. So chunks begin with one job, and then follow the size that the workers
 * report. If that was too large, a worker stops early, and the jobs that it has not begun are sent again.
 *
 * Invariants:
 * - An item is copied when it is read, since the source may reuse its objects.
 * - No job waits for its chunk to fill. Jobs gather only while the workers have all the chunks that they may have.
 * - The jobs between the source and the receiver are limited in number and in bytes. A large value counts as CHUNK_BYTES.
 * - No job is sent after an earlier one has failed, so none runs twice. The earlier ones still run.
 * - The run ends only after its chunks have.
 */

import { endingOf } from "../../runtime/errors/cancel-errors.ts";
import { Fifo } from "../../runtime/fifo.ts";
import type { Failure } from "../../runtime/goroutines/unreported-errors.ts";
import { throwUncaught } from "../../runtime/platform/exit.ts";
import { park, ready } from "../../runtime/scheduler/scheduler.ts";
import { WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { countCall } from "../../runtime/time/time-slice.ts";
import { cancellable } from "../../runtime/waits/cancel.ts";
import { type Operation, operation, type Parked } from "../../runtime/waits/operation.ts";
import { type Context, withCancel } from "../context/index.ts";
import { CHUNK_BYTES, type ChunkCaller, type ChunkEnd } from "../sync/chunks.ts";
import { goWithCompletion } from "../sync/completion.ts";
import { CallContext, CallContexts } from "./call-context.ts";
import { passOn, type Reader } from "./source.ts";
import type { Output } from "./stream.ts";

const MAX_CHUNK_JOBS = 512;
// The next three limits are for each worker.
const MAX_CHUNKS = 4;
const MIN_JOBS_AHEAD = 16;
const MAX_BYTES_AHEAD = 8 * CHUNK_BYTES;

interface Job {
  readonly index: number;
  /** The item until the job has ended, and then its result. */
  value: unknown;
  bytes: number;
  hasEnded: boolean;
  failure?: Failure;
  /** The context of its chunk, if it was the last to run there. */
  ctx?: CallContext;
}

export class ChunkedMapping<T, R> {
  readonly #reader: Reader<T>;
  readonly #caller: ChunkCaller;
  readonly #out: Output<R>;
  /** Ends when the stream is stopped or cancelled, or has come to a failure. */
  readonly #ctx: Context;
  readonly #cancel: () => void;
  readonly #contexts: CallContexts;
  readonly #waiting = new WaitQueue("mapParallel", { describe: () => `${this.#chunks} chunks` });
  /** The jobs that are not delivered yet, and those of them that are in no chunk. Both are in order. */
  readonly #jobs = new Fifo<Job>();
  #unsent: Job[] = [];
  #bytes = 0;
  #chunks = 0;
  #chunkSize = 1;
  #workers = 1;
  #nextIndex = 0;
  #firstFailed = Number.POSITIVE_INFINITY;
  #isReading = true;

  constructor(reader: Reader<T>, caller: ChunkCaller, out: Output<R>, ctx: Context) {
    this.#reader = reader;
    this.#caller = caller;
    this.#out = out;
    [this.#ctx, this.#cancel] = withCancel(ctx);
    this.#contexts = new CallContexts(out.parent, out.all === null);
  }

  *run(): Generator<Parked, void, unknown> {
    this.#startReading();
    const isDue = () => this.#jobs.at(0)?.hasEnded ?? !this.#isReading;
    const due = this.#until(isDue, this.#ctx);
    try {
      do {
        while (!isDue()) yield* due;
      } while (yield* this.#deliver());
    } catch (error) {
      this.#out.fail(error);
      this.#cancel();
      this.#contexts.cancel(error);
    }
    const isOver = () => this.#chunks === 0 && !this.#isReading;
    while (!isOver()) yield* this.#until(isOver);
    this.#contexts.finish();
    // As in `map`, the stream publishes the other failures, or throws one in place of a cancellation.
    for (const { failure } of this.#jobs.takeAll())
      if (failure && endingOf(failure.error) !== "cancel") this.#out.fail(failure.error);
  }

  /** Waits for the next change, unless `isMet` already. */
  #until(isMet: () => boolean, ctx?: Context): Operation<void> {
    return operation(
      cancellable((g) => {
        if (isMet()) return true;
        park(g, this.#waiting);
        return false;
      }, ctx),
    );
  }

  #startReading(): void {
    const hasRoom = () => this.#hasRoom();
    const [reader, ctx, room] = [this.#reader, this.#ctx, this.#until(hasRoom, this.#ctx)];
    const emit = (item: T) => {
      this.#add(item);
      return room;
    };
    function* reading() {
      while (yield* passOn(reader, { emit }, ctx)) while (!hasRoom()) yield* room;
    }
    const returned = () => {
      this.#isReading = false;
      this.#waiting.drain(ready);
    };
    // The source's error takes the place of the next job.
    const threw = (error: unknown) => {
      const job = this.#queue(undefined, 0);
      job.hasEnded = true;
      job.failure = { error };
      returned();
    };
    goWithCompletion(reading, [], { returned, threw });
  }

  #hasRoom(): boolean {
    const maxJobs = this.#workers * Math.max(MIN_JOBS_AHEAD, MAX_CHUNKS * this.#chunkSize);
    const isFull = this.#jobs.length >= maxJobs || this.#bytes >= this.#workers * MAX_BYTES_AHEAD;
    return !isFull && this.#nextIndex <= this.#firstFailed;
  }

  #add(item: T): void {
    countCall(); // the source may be a user's iterator
    if (this.#nextIndex > this.#firstFailed) return;
    const copy = this.#caller.copy(item);
    if (copy === undefined) return this.#runChunk([this.#queue(item, CHUNK_BYTES)]);
    this.#unsent.push(this.#queue(copy.value, copy.bytes));
    this.#send();
  }

  #queue(value: unknown, bytes: number): Job {
    const job = { index: this.#nextIndex++, value, bytes, hasEnded: false };
    this.#jobs.push(job);
    this.#bytes += bytes;
    return job;
  }

  #send(): void {
    while (this.#chunks < this.#workers * MAX_CHUNKS) {
      const next = this.#unsent[0];
      if (next === undefined || next.index > this.#firstFailed) return;
      // Small items may turn out to have large results. The receiver must then take some, unless it waits for this very job.
      if (this.#bytes >= 2 * this.#workers * MAX_BYTES_AHEAD && next !== this.#jobs.at(0)) return;
      if (this.#ctx.err() !== undefined) return;
      this.#runChunk(this.#unsent.splice(0, this.#chunkSize));
    }
  }

  #runChunk(jobs: Job[]): void {
    const ctx = new CallContext(this.#contexts);
    const items = jobs.map((job) => job.value);
    this.#workers = this.#caller.workers();
    this.#chunks++;
    this.#caller.call(items, ctx).then((end) => this.#chunkEnded(jobs, ctx, end), throwUncaught);
  }

  #chunkEnded(jobs: Job[], ctx: CallContext, { results, last, bytes, fit }: ChunkEnd): void {
    this.#chunks--;
    this.#chunkSize = Math.ceil(Math.min(fit, MAX_CHUNK_JOBS));
    const unbegun = jobs.splice(results.length + 1);
    if (unbegun.length > 0)
      this.#unsent = unbegun.concat(this.#unsent).sort((a, b) => a.index - b.index);
    for (const [at, job] of jobs.entries()) {
      job.value = results[at];
      job.hasEnded = true;
    }
    const lastJob = jobs.at(-1) as Job;
    if (last.status === "fulfilled") lastJob.value = last.value;
    else {
      lastJob.failure = { error: last.reason };
      this.#firstFailed = Math.min(this.#firstFailed, lastJob.index);
    }
    ctx.finish(lastJob.value);
    lastJob.ctx = ctx;
    lastJob.bytes += bytes;
    this.#bytes += bytes;
    this.#send();
    this.#waiting.drain(ready);
  }

  /** Delivers the outcome of the first job, which has ended. Returns false if there is no job. */
  *#deliver(): Generator<Parked, boolean, unknown> {
    const job = this.#jobs.at(0);
    if (job === undefined) return false;
    if (job.failure !== undefined) throw job.failure.error;
    yield* this.#out.emit(job.value as R);
    if (this.#contexts.isStream) job.ctx?.handOver();
    this.#jobs.shift();
    this.#bytes -= job.bytes;
    this.#send();
    this.#waiting.drain(ready);
    return true;
  }
}

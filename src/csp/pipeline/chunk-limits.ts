/**
 * The limits of one `mapParallel`: the size of its chunks, their number, and how far it reads ahead.
 *
 * Nobody knows how long a job takes until it has run. So chunks begin with one job, and then follow
 * the measurements of the latest chunk.
 */

import { CHUNK_BYTES, type Measures } from "../chunk-protocol.ts";

const MAX_CHUNK_JOBS = 512;

// The other limits are for each worker.
const MIN_JOBS_AHEAD = 16;
const CHUNKS_AHEAD = 4;
const MAX_BYTES_AHEAD = 8 * CHUNK_BYTES;
/** One chunk runs and one is at hand. More would only delay the other calls of the pool. */
const CHUNKS_IF_COMPUTING = 2;
const CHUNKS_IF_WAITING = 4;

export class ChunkLimits {
  workers = 1;
  #jobsPerChunk = 1;
  #doJobsWait = false;

  adaptTo({ jobsPerChunk, hasOverlapped }: Measures): void {
    this.#jobsPerChunk = Math.ceil(Math.min(jobsPerChunk, MAX_CHUNK_JOBS));
    this.#doJobsWait = hasOverlapped;
  }

  get jobsPerChunk(): number {
    return this.#jobsPerChunk;
  }

  /** The number of chunks that may be with the workers. */
  get chunks(): number {
    return this.workers * (this.#doJobsWait ? CHUNKS_IF_WAITING : CHUNKS_IF_COMPUTING);
  }

  /** The number of jobs between the source and the receiver that keeps the workers busy. */
  get jobsAhead(): number {
    return this.workers * Math.max(MIN_JOBS_AHEAD, CHUNKS_AHEAD * this.#jobsPerChunk);
  }

  /** That number while a slow job holds up the results, so that the other workers can go on. */
  get jobsBehindSlowJob(): number {
    return this.workers * CHUNKS_AHEAD * MAX_CHUNK_JOBS;
  }

  /** The size of the items and results at which reading pauses. */
  get bytesAhead(): number {
    return this.workers * MAX_BYTES_AHEAD;
  }
}

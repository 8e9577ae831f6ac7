/**
 * The interface between `mapParallel` and a parallel function. The function brings it along, so the pipeline imports none of the workers' code.
 *
 * A call to a worker costs far more than a tiny job. So one call runs a *chunk* of jobs, one after another.
 */

import { nameForCopies } from "../../runtime/copies.ts";
import type { Context } from "../context/context.ts";

/** The key of a parallel function's {@link ChunkCaller}. */
export const CHUNKS: unique symbol = Symbol.for(nameForCopies("chunks"));

/** The size of the results that fill a chunk. A value that `copy` declines counts as this much. */
export const CHUNK_BYTES: number = 256 * 1024;

/** The end of a chunk. The jobs after the last one have not begun, unless that has failed. */
export interface ChunkEnd {
  /** The results of the jobs before the last. */
  readonly results: unknown[];
  readonly last: PromiseSettledResult<unknown>;
  /** The size of all results. */
  readonly bytes: number;
  /** The number of such jobs that would fill a chunk. */
  readonly fit: number;
}

export interface ChunkCaller {
  /** Returns the number of workers that can run chunks. */
  workers(): number;
  /** Copies an item as a call would. Returns undefined if the item needs a chunk of its own, which must then be called at once. */
  copy(item: unknown): { readonly value: unknown; readonly bytes: number } | undefined;
  /** Runs the jobs of the first `items` on a worker: at least one, and as many as fit. Never rejects. */
  call(items: unknown[], ctx: Context): Promise<ChunkEnd>;
}

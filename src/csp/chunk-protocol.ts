/**
 * The interface between `mapParallel` and a parallel function. The function brings it along, so the
 * pipeline imports none of the workers' code.
 *
 * A call to a worker costs far more than a tiny job. So one call runs a *chunk* of jobs, one after
 * another.
 */

import { nameForCopies } from "../runtime/copies.ts";
import type { Cancel } from "../runtime/waits/cancel.ts";

/** The key of a parallel function's {@link ChunkCaller}. */
export const CHUNK_CALLER: unique symbol = Symbol.for(nameForCopies("chunk-caller"));

/** The size of the values that fill a chunk. A value that must travel alone counts as this much. */
export const CHUNK_BYTES: number = 256 * 1024;

/** Runs chunks on workers. Its calls never reject, and pass the context `ctx` to each job. */
export interface ChunkCaller {
  /** Returns the number of workers that can run chunks. */
  workers(): number;
  /** @param countedBuffers the shared buffers that earlier items of the batch have paid for. */
  newItems(countedBuffers: WeakSet<object>): PackedItems;
  /** Runs the job of an item that cannot be packed. */
  callAlone(item: unknown, ctx: Cancel): Promise<ChunkEnd>;
}

/** Items that wait for their chunks, copied as a call would copy them. */
export interface PackedItems {
  readonly length: number;
  /** The size of all items. */
  readonly bytes: number;
  /** Packs an item and returns its size; undefined if it needs `callAlone`. */
  add(item: unknown): number | undefined;
  /**
   * Runs the jobs of up to `count` items, from the position `from`: at least one, and as many as
   * fit into a chunk.
   *
   * @param onStuck called if a slow job holds up the chunk, with the number of jobs that have
   *   begun. The others will not begin.
   */
  call(
    from: number,
    count: number,
    ctx: Cancel,
    onStuck: (begun: number) => void,
  ): Promise<ChunkEnd>;
}

/** The outcomes of the first jobs of a chunk. The jobs after these have not begun. */
export interface ChunkEnd extends Measures {
  /** One for each job that has ended. That of a failed job has no meaning. */
  readonly results: readonly unknown[];
  /** The errors of the failed jobs, by their position. */
  readonly errors: ReadonlyMap<number, unknown>;
}

/** A worker's measurements of a chunk. */
export interface Measures {
  /** The size of all results. */
  readonly resultBytes: number;
  /** The number of such jobs that would fill a chunk, by their time or by their results. */
  readonly jobsPerChunk: number;
  /** True if the worker ran another chunk meanwhile, which shows that the jobs wait for something. */
  readonly hasOverlapped: boolean;
}

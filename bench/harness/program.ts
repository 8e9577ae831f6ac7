/** The forms of measured programs. */

import { setImmediate as nextIteration } from "node:timers/promises";

/** Runs a workload of the given size and resolves to its answer. */
export type Program = (size: number) => Promise<number>;

/** Sends a number to each parked goroutine, and resolves to the sum of the received numbers. */
export type Release = () => Promise<number>;

/**
 * Starts `count` goroutines that each wait in a receive, on a single channel if the library allows it.
 * Resolves once all are parked.
 */
export type ParkProgram = (count: number) => Promise<Release>;

/**
 * Resolves once `started()` returns `count`. A goroutine that counts itself just before it receives from an
 * empty channel is parked by the next iteration of the event loop.
 */
export async function allStarted(started: () => number, count: number): Promise<void> {
  while (started() < count) await nextIteration();
  await nextIteration();
}

/** The reason why a library has no program for a workload, in one line. */
export interface Cannot {
  readonly cannot: string;
}

export function cannot(reason: string): Cannot {
  return { cannot: reason };
}

/** The forms of measured programs. */

/** Runs a workload of the given size and resolves to its answer. */
export type Program = (size: number) => Promise<number>;

/** Sends a number to each parked goroutine, and resolves to the sum of the received numbers. */
export type Release = () => Promise<number>;

/**
 * Starts `count` goroutines that each wait in a receive, on a single channel if the library allows it.
 * Resolves once all are parked.
 */
export type ParkProgram = (count: number) => Promise<Release>;

/** The reason why a library has no program for a workload, in one line. */
export interface Cannot {
  readonly cannot: string;
}

export function cannot(reason: string): Cannot {
  return { cannot: reason };
}

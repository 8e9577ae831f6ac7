/** Waits until many goroutines have started and parked. */

import { setImmediate as nextIteration } from "node:timers/promises";

/**
 * Resolves once `started()` returns `count`. A goroutine that counts itself just before it receives from an
 * empty channel is parked by the next iteration of the event loop.
 */
export async function allStarted(started: () => number, count: number): Promise<void> {
  while (started() < count) await nextIteration();
  await nextIteration();
}

/** Detects endless loops by counting instead of timing, so that the failure has a line number and can be replayed. */

import { current } from "../../testing/simulation/run.ts";

/** The limits for one instant of virtual time. A loop that yields to the scheduler reaches the second one first. */
const MAX_ITERATIONS = 5_000_000;
const MAX_STEPS = 50_000;

export class EndlessLoopError extends Error {
  override readonly name = "EndlessLoopError";
}

/** Returns the function that a program calls in each iteration of a loop, for one run. */
export function newLoopGuard(
  maxIterations: number = MAX_ITERATIONS,
  maxSteps: number = MAX_STEPS,
): () => true {
  const simulation = current();
  let [instantMs, firstStep, iterations] = [0, 0, 0];
  return () => {
    if (simulation === null) return true;
    const { elapsedMs, steps } = simulation;
    if (elapsedMs !== instantMs) [instantMs, firstStep, iterations] = [elapsedMs, steps, 0];
    if (++iterations <= maxIterations && steps - firstStep <= maxSteps) return true;
    throw new EndlessLoopError(
      "A loop keeps running without ever waiting for a message or a timer.",
    );
  };
}

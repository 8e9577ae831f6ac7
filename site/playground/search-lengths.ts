/** The lengths of the playground's searches: a short one after each edit, and a long one if the reader asks for it. */

import type { Search } from "./search.ts";
import type { WorkerRequest } from "./worker.ts";

type Length = Pick<WorkerRequest, "seeds" | "timeoutMs">;

/** Returns the length of a search. A race that needs preemption may show in one run of a hundred. */
export function lengthOfSearch(isLong: boolean, preempts: boolean): Length {
  if (preempts)
    return isLong ? { seeds: 5000, timeoutMs: 20_000 } : { seeds: 500, timeoutMs: 5000 };
  // With the further seeds, the long one has about as many runs as the command `explore` makes.
  return isLong ? { seeds: 700, timeoutMs: 10_000 } : { seeds: 100 };
}

/**
 * True if the time has run out, or if an outcome was met only once, since another may be just as
 * rare. With preemption, even a single outcome says little.
 */
export function mayHaveMissed({ outcomes, leftOut }: Search, preempts: boolean): boolean {
  if (preempts || leftOut.late > 0) return true;
  return outcomes.length > 1 && outcomes.some(({ count }) => count === 1);
}

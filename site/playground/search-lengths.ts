/** The lengths of the playground's searches: a short one after each edit, and a long one if the reader asks for it. */

import type { Search } from "./search.ts";
import type { WorkerRequest } from "./worker.ts";

type Length = Pick<WorkerRequest, "seeds" | "timeoutMs">;

export const USUAL_SEARCH: Length = { seeds: 100 };

/** About as many runs as the command `explore` makes. */
export const LONG_SEARCH: Length = { seeds: 700, timeoutMs: 10_000 };

/** True if the time has run out, or if an outcome was met only once, since another may be just as rare. */
export function mayHaveMissed({ outcomes, leftOut }: Search): boolean {
  return leftOut.late > 0 || (outcomes.length > 1 && outcomes.some(({ count }) => count === 1));
}

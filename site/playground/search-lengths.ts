/** How long the playground searches: briefly after each edit, and longer if the reader asks for it. */

import type { Counted } from "./search.ts";
import type { WorkerRequest } from "./worker.ts";

type Length = Pick<WorkerRequest, "seeds" | "timeoutMs">;

export const USUAL_SEARCH: Length = { seeds: 100 };

/** About as many runs as the command `explore` makes. */
export const LONG_SEARCH: Length = { seeds: 700, timeoutMs: 10_000 };

/** If a search has met an outcome only once, it could as easily have missed one. */
export function mayHaveMissed(outcomes: readonly Counted[]): boolean {
  return outcomes.length > 1 && outcomes.some(({ count }) => count === 1);
}

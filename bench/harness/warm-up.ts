/** The warm-up of a program in a measured process. */

/** The warm-up ends after this many parts that brought no progress. */
export const STEADY_PARTS = 2;
/** It ends after this many parts in any case. */
const MAX_PARTS = 15;

/** A part brought progress if it took less than this share of the best time so far. */
const PROGRESS = 0.9;

/** Repeats a part of the warm-up, which returns its time per operation, until V8 no longer makes it faster. */
export async function warmUp(part: () => Promise<number>): Promise<void> {
  let best = Number.POSITIVE_INFINITY;
  let steady = 0;
  for (let parts = 0; parts < MAX_PARTS && steady < STEADY_PARTS; parts++) {
    const time = await part();
    steady = time < best * PROGRESS ? 0 : steady + 1;
    best = Math.min(best, time);
  }
}

/** Warms up a program until V8 has compiled it, that is, until it no longer gets faster. */

/** The warm-up ends after this many parts that brought no progress. */
export const STEADY_PARTS = 2;
/** It ends after this many parts in any case. */
const MAX_PARTS = 15;

/** A part brought progress if it took less than this share of the best time so far. */
const PROGRESS = 0.9;

/**
 * Repeats a part of the warm-up, which returns its time per operation in any unit. A large program stays on plateaus
 * while V8 compiles it, so its warm-up also goes on while `isEarly` returns true.
 */
export async function warmUp(
  part: () => Promise<number>,
  isEarly: () => boolean = () => false,
): Promise<void> {
  let best = Number.POSITIVE_INFINITY;
  let steady = 0;
  for (let parts = 0; parts < MAX_PARTS && (steady < STEADY_PARTS || isEarly()); parts++) {
    const time = await part();
    steady = time < best * PROGRESS ? 0 : steady + 1;
    best = Math.min(best, time);
  }
}

/** Returns a function that tells the processor time of all threads from now on, the compiler's too, in milliseconds. */
export function cpuStopwatch(): () => number {
  const before = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(before);
    return (user + system) / 1_000;
  };
}

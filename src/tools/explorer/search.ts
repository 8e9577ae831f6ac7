/**
 * Searches for the outcomes of a program, for the command `explore` and for the playground. It
 * tries the seeds that the function `explore` would and a few more, past any failure.
 */

import { furtherSeeds } from "../../testing/exploration/explore.ts";
import { seedIn } from "../../testing/schedules/schedule.ts";

/** Even in the real order, a `select` or `Math.random` can vary the outcome, so that order is tried this often. */
const SEEDS_PER_REAL_RUN = 4;

/**
 * Returns the seeds of a search. They are interleaved, so that a search that runs out of time has
 * still tried each strategy.
 */
export function* seedsOfSearch(seeds: number, preempts = false): Generator<number, void> {
  for (let seed = 0; seed < seeds; seed++) {
    yield seed;
    // The further seeds follow the order of JavaScript, which preemption gives up.
    if (preempts) continue;
    yield* furtherSeeds(seed, seed);
    if (seed % SEEDS_PER_REAL_RUN === 1) yield seedIn("real", seed);
  }
}

/** The result of one of several runs that have the same key. */
export type Group<T> = T & {
  /** The lowest one, since the lower ranges of seeds give the more detailed steps. */
  readonly seed: number;
  readonly count: number;
};

/**
 * Calls `run` for each of `seeds` until `isLate`, and groups the results, the most frequent first.
 * `late` counts the other seeds.
 */
export async function search<T extends { readonly key: string }>(
  run: (seed: number) => Promise<T>,
  seeds: Iterable<number>,
  isLate: () => boolean,
): Promise<{ groups: Group<T>[]; late: number }> {
  const groups = new Map<string, Group<T>>();
  let late = 0;
  for (const seed of seeds) {
    if (isLate()) {
      late++;
      continue;
    }
    const result = await run(seed);
    const known = groups.get(result.key);
    const shown = known !== undefined && known.seed < seed ? known : { ...result, seed };
    groups.set(result.key, { ...shown, count: (known?.count ?? 0) + 1 });
  }
  return { groups: [...groups.values()].sort((a, b) => b.count - a.count), late };
}

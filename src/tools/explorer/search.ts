/**
 * Searches for the outcomes of a program, for the command `explore` and for the playground. It tries the seeds that the function
 * `explore` would and a few more, past any failure.
 *
 * Invariant: every seed either counts towards an outcome, or is counted as left out, with the reason.
 */

import { furtherSeeds } from "../../testing/exploration/explore.ts";
import { seedIn } from "../../testing/schedules/schedule.ts";
import { type Ending, hasFailed, textOf } from "./ending.ts";

/** An outcome with a seed that produces it. */
export interface Counted {
  readonly text: string;
  readonly failed: boolean;
  /** The lowest one, since the lower ranges of seeds give the more detailed steps. */
  readonly seed: number;
  readonly count: number;
}

export interface Search {
  /** The number of seeds that gave an outcome. */
  readonly seeds: number;
  /** The numbers of the other seeds, by the reason why they gave none. */
  readonly leftOut: Readonly<Record<"unfaithful" | "stopped" | "late", number>>;
  /** The first seed whose run was stopped. */
  readonly stoppedSeed: number | undefined;
  /** The most frequent first. */
  readonly outcomes: readonly Counted[];
}

/** Even in the real order, a `select` or `Math.random` can vary the outcome, so that order is tried this often. */
const SEEDS_PER_REAL_RUN = 4;

/** Returns the seeds of a search. They are interleaved, so that a search that runs out of time has still tried each strategy. */
export function* seedsOfSearch(seeds: number): Generator<number, void> {
  for (let seed = 0; seed < seeds; seed++) {
    yield seed;
    yield* furtherSeeds(seed, seed);
    if (seed % SEEDS_PER_REAL_RUN === 1) yield seedIn("real", seed);
  }
}

/** Calls `run` for each of `seeds`, except for those that are left after `timeoutMs`. */
export async function search(
  run: (seed: number) => Promise<Ending>,
  seeds: Iterable<number>,
  timeoutMs: number,
): Promise<Search> {
  const outcomes = new Map<string, Counted>();
  const begun = performance.now();
  const leftOut = { unfaithful: 0, stopped: 0, late: 0 };
  let stoppedSeed: number | undefined;
  for (const seed of seeds) {
    if (performance.now() - begun >= timeoutMs) {
      leftOut.late++;
      continue;
    }
    const ending = await run(seed);
    const text = textOf(ending);
    if (text !== undefined) {
      const known = outcomes.get(text) ?? { text, failed: hasFailed(ending), seed, count: 0 };
      outcomes.set(text, { ...known, seed: Math.min(seed, known.seed), count: known.count + 1 });
    } else if (ending.isFaithful === false) leftOut.unfaithful++;
    else {
      leftOut.stopped++;
      stoppedSeed ??= seed;
    }
  }
  const sorted = [...outcomes.values()].sort((a, b) => b.count - a.count);
  const counted = sorted.reduce((sum, { count }) => sum + count, 0);
  return { seeds: counted, leftOut, stoppedSeed, outcomes: sorted };
}

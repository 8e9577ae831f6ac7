/**
 * Searches for the largest cluster size that holds, which means that it passes a trial (trial.ts). The size grows or
 * shrinks fourfold until one size has held and another has failed, and then the range between them is bisected.
 * Invariant: both reported sizes were tried.
 */

import type { Trial } from "../../../report/figures/scale.ts";

export interface Tried {
  readonly size: number;
  readonly trial: Trial;
}

/** `held` is missing if the smallest size failed, and `failed` if the largest one held. */
export interface Bracket {
  readonly held: Tried | undefined;
  readonly failed: Tried | undefined;
}

export interface Sizes {
  readonly least: number;
  readonly first: number;
  readonly most: number;
}

const GROWTH = 4;
/** The search ends when the two sizes are within this factor. */
const RESOLUTION = 1.2;
/** A failure with less of the core in use may be due to another program, so that size gets a second trial. */
const SATURATED = 0.8;

export async function findLimit(
  sizes: Sizes,
  attempt: (size: number) => Promise<Trial>,
): Promise<Bracket> {
  let bracket: Bracket = { held: undefined, failed: undefined };
  for (let size = nextSize(bracket, sizes); size !== undefined; size = nextSize(bracket, sizes)) {
    let trial = await attempt(size);
    if (trial.failedPhase !== undefined && trial.coreShare < SATURATED) trial = await attempt(size);
    bracket = {
      ...bracket,
      [trial.failedPhase === undefined ? "held" : "failed"]: { size, trial },
    };
  }
  return bracket;
}

function nextSize({ held, failed }: Bracket, { least, first, most }: Sizes): number | undefined {
  if (held && failed) {
    const isClose = failed.size <= Math.max(held.size * RESOLUTION, held.size + 1);
    return isClose ? undefined : Math.round(Math.sqrt(held.size * failed.size));
  }
  if (held) return held.size < most ? Math.min(held.size * GROWTH, most) : undefined;
  if (failed)
    return failed.size > least ? Math.max(Math.floor(failed.size / GROWTH), least) : undefined;
  return first;
}

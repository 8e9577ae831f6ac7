/** Searches for the outcomes of a program. It tries the seeds that `explore` would, but continues after a failure. */

import { furtherSeeds } from "../../src/testing/explore.ts";
import { orderOf } from "../../src/testing/schedule.ts";
import type { Program } from "./program.ts";
import { run } from "./run.ts";

/** An outcome with a seed that produces it. */
export interface Counted {
  readonly text: string;
  readonly failed: boolean;
  /** The lowest one, since the lower ranges of seeds give the more detailed timelines. */
  readonly seed: number;
  readonly count: number;
  /** Whether a run in the real scheduler's order produced it. */
  readonly isReal: boolean;
}

export interface Search {
  /** The number of seeds tried. */
  readonly seeds: number;
  /** The most frequent first. */
  readonly outcomes: readonly Counted[];
}

/** No further seeds are tried after this time. */
const TIMEOUT_MS = 2000;

export async function search(
  program: Program,
  seeds: number,
  timeoutMs: number = TIMEOUT_MS,
): Promise<Search> {
  // Interleaved, so that a search that runs out of time has still tried each scheduling strategy.
  const all = Array.from({ length: seeds }, (_, seed) => [
    seed,
    ...furtherSeeds(seed, seed),
  ]).flat();
  const outcomes = new Map<string, Counted>();
  const begun = performance.now();
  let tried = 0;
  for (const seed of all) {
    if (performance.now() - begun >= timeoutMs) break;
    const { lines, failure } = await run(program, seed);
    const text = [...lines, failure.split("\n")[0] ?? ""].filter((line) => line !== "").join("\n");
    const known = outcomes.get(text);
    outcomes.set(text, {
      text,
      failed: failure !== "",
      seed: Math.min(seed, known?.seed ?? seed),
      count: (known?.count ?? 0) + 1,
      isReal: known?.isReal === true || orderOf(seed) === "real",
    });
    tried++;
  }
  return { seeds: tried, outcomes: [...outcomes.values()].sort((a, b) => b.count - a.count) };
}

/** Searches for the outcomes of a program. It tries the seeds that `explore` would and a few more, past any failure. */

import { furtherSeeds } from "../../src/testing/exploration/explore.ts";
import { orderOf, seedIn } from "../../src/testing/schedules/schedule.ts";
import type { Program } from "./program.ts";
import { run, STOPPED } from "./run.ts";

/** An outcome with a seed that produces it. */
export interface Counted {
  readonly text: string;
  readonly failed: boolean;
  /** The lowest one, since the lower ranges of seeds give the more detailed timelines. */
  readonly seed: number;
  readonly count: number;
  /** Whether a run in the real scheduler's order produced it, so that Node can print it. */
  readonly isReal: boolean;
}

export interface Search {
  /** The number of seeds that gave an outcome. */
  readonly seeds: number;
  /** The numbers of the other seeds, by the reason why they gave none. */
  readonly leftOut: Readonly<Record<"unfaithful" | "stopped" | "late", number>>;
  /** The most frequent first. */
  readonly outcomes: readonly Counted[];
  /** Whether the runs in the real order are enough, and all agree, so that their outcome is the one that Node prints. */
  readonly isNodeCertain: boolean;
}

/** No further seeds are tried after this time. */
const TIMEOUT_MS = 2000;

/** Even in the real order, a `select` or `Math.random` can vary the outcome, so that order is tried this often. */
const SEEDS_PER_REAL_RUN = 4;
const LEAST_REAL_RUNS = 10;

export async function search(
  program: Program,
  seeds: number,
  timeoutMs: number = TIMEOUT_MS,
): Promise<Search> {
  // Interleaved, so that a search that runs out of time has still tried each scheduling strategy.
  const all = Array.from({ length: seeds }, (_, seed) => [
    seed,
    ...furtherSeeds(seed, seed),
    ...(seed % SEEDS_PER_REAL_RUN === 1 ? [seedIn("real", seed)] : []),
  ]).flat();
  const outcomes = new Map<string, Counted>();
  const begun = performance.now();
  const leftOut = { unfaithful: 0, stopped: 0, late: all.length };
  let [tried, realRuns, isRealLeftOut] = [0, 0, false];
  for (const seed of all) {
    if (performance.now() - begun >= timeoutMs) break;
    leftOut.late--;
    const { lines, failure, failedAt, isFaithful } = await run(program, seed);
    const isReal = orderOf(seed) === "real";
    if (!isFaithful || failure === STOPPED) {
      leftOut[isFaithful ? "stopped" : "unfaithful"]++;
      isRealLeftOut ||= isReal;
      continue;
    }
    const text = [...lines, failure.split("\n")[0] ?? ""].filter((line) => line !== "").join("\n");
    const known = outcomes.get(text);
    outcomes.set(text, {
      text,
      failed: failure !== "" || failedAt.length > 0,
      seed: Math.min(seed, known?.seed ?? seed),
      count: (known?.count ?? 0) + 1,
      isReal: known?.isReal === true || isReal,
    });
    tried++;
    if (isReal) realRuns++;
  }
  const sorted = [...outcomes.values()].sort((a, b) => b.count - a.count);
  const isNodeCertain =
    !isRealLeftOut &&
    realRuns >= LEAST_REAL_RUNS &&
    sorted.filter(({ isReal }) => isReal).length === 1;
  return { seeds: tried, leftOut, outcomes: sorted, isNodeCertain };
}

/**
 * Decides whether a ratio has a winner, for the terminal, the exports and the published pages alike. docs/benchmarks.md
 * explains the verdicts.
 *
 * Invariant: swapping the two programs swaps "better" and "worse", and changes no other verdict. A guard is the
 * exception, since it asks only about a loss.
 */

import type { Ratio } from "./statistics.ts";

/**
 * In text, "noisy" is "undecided". Only a baseline can be "same", which is "no difference", and
 * only a guard "held".
 */
export type Verdict = "better" | "worse" | "same" | "held" | "close" | "noisy";

/**
 * The second program: one of the same kind, another library or language, or an earlier version of the first. A guard is
 * a comparison with an earlier version that looks only for losses.
 */
export type Rival = "peer" | "library" | "baseline" | "guard";

/**
 * The lead that a winner needs, as a factor: 10% or 20%, once it is rounded for printing. Another
 * day, machine or version can erase a smaller one.
 */
const WINNING_LEAD = { peer: 1.095, library: 1.195 };
/** Without a winner, two programs are close if the whole interval rounds to a lead of at most 20%. */
const CLOSE = 1.205;
/** Two builds of identical code can differ by almost this factor. */
const NOISE = 1.02;
/**
 * Without a change, an interval shows that there is no difference from a baseline if it lies within
 * this factor of 1.
 */
const SAME = 1.1;
/** A guard accepts a cost that has grown by this factor. */
const TOLERATED = 1.05;

/** The rule for a winner, in words that follow "its". */
export const RULES: Readonly<Record<Rival, string>> = {
  peer: "95% confidence interval; a winner needs it to exclude 1, and a lead of 10%",
  library:
    "95% confidence interval; a winner needs it to exclude 1, and a lead of 10%, or of 20% against another library",
  baseline: "99% confidence interval; a change counts only if all of it is more than 2% from 1",
  guard:
    "99% confidence interval; a loss counts only if all of it shows a cost more than 5% higher",
};

/** Explains the comparisons to readers of a saved run. */
export function ruleOf(rival: Rival): string {
  return (
    `A ratio is the geometric mean of the ratios in each round. In parentheses is its ${RULES[rival]}. ` +
    `${rival === "guard" ? "Only undecided rows get further rounds" : "The number of rounds does not depend on their results"}. ` +
    "Programs that did different work are not compared, unless " +
    "they are two implementations of one job; then the difference stands beside the ratio."
  );
}

export function verdictOf({ mean, low, high }: Ratio, rival: Rival = "peer"): Verdict {
  const lead = Math.max(mean, 1 / mean);
  // The smallest and the largest lead within the interval. The smallest is below 1 if the interval includes 1.
  const [least, most] = [Math.max(low, 1 / high), Math.max(high, 1 / low)];
  const winner = mean > 1 ? "better" : "worse";
  if (rival === "guard") {
    if (least > TOLERATED) return winner;
    return low >= 1 / TOLERATED ? "held" : "noisy";
  }
  if (rival !== "baseline") {
    if (least > 1 && lead >= WINNING_LEAD[rival]) return winner;
    return most < CLOSE ? "close" : "noisy";
  }
  // With the six comparisons of one run, the usual rule would find a change in identical code in one run out of four.
  if (least > NOISE) return winner;
  return most <= SAME && !(least > 1 && lead > NOISE) ? "same" : "noisy";
}

/**
 * Speed ratios in a sentence.
 *
 * Invariant: an undecided ratio gets no figure.
 */

import { listed, times } from "../../../src/tools/benchmark/report/words.ts";
import type { Ratio } from "../../../src/tools/benchmark/statistics.ts";
import { verdictOf } from "../../../src/tools/benchmark/verdicts.ts";

/** Returns the words between the verb and the other program, for a decided ratio. */
export function relation(ratio: Ratio): string {
  return verdictOf(ratio) === "same" ? "the same speed as" : `${times(ratio.mean)} the speed of`;
}

/** A ratio, and a phrase such as "in Go" that says where it was measured. */
export interface Case {
  readonly where: string;
  readonly ratio: Ratio;
}

/**
 * For example "channels run at 0.80x the speed of a lock in Go and 0.90x in TypeScript; the result is undecided in Python."
 * Empty if there are no cases.
 */
export function speedsInWords(
  [program, verb]: readonly [string, "run" | "runs"],
  other: string,
  cases: readonly Case[],
): string {
  const open = cases.filter(({ ratio }) => verdictOf(ratio) === "noisy");
  const undecided = `is undecided ${listed(open.map(({ where }) => where))}`;
  const speeds = cases
    .filter((each) => !open.includes(each))
    .map(({ ratio, where }, i) => {
      const speed = times(ratio.mean);
      return i === 0 ? `${speed} the speed of ${other} ${where}` : `${speed} ${where}`;
    });
  if (speeds.length === 0)
    return open.length === 0 ? "" : `the speed of ${program} relative to ${other} ${undecided}.`;
  return `${program} ${verb} at ${listed(speeds)}${open.length === 0 ? "" : `; the result ${undecided}`}.`;
}

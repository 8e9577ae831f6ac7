/** Speed ratios in a sentence. */

import { listed, times } from "../../../src/tools/benchmark/report/words.ts";
import type { Ratio } from "../../../src/tools/benchmark/statistics.ts";
import { verdictOf } from "../../../src/tools/benchmark/verdicts.ts";

/** Returns the words between the verb and the other program. */
export function relation(ratio: Ratio): string {
  return `${times(ratio.mean)} the speed of`;
}

/** A ratio, and a phrase such as "in Go" that says where it was measured. */
export interface Case {
  readonly where: string;
  readonly ratio: Ratio;
}

/**
 * For example "channels run at 0.80x the speed of a lock in Go, 0.90x in TypeScript and 0.95x in Python (undecided)."
 * Empty if there are no cases.
 */
export function speedsInWords(
  [program, verb]: readonly [string, "run" | "runs"],
  other: string,
  cases: readonly Case[],
): string {
  const speeds = cases.map(({ ratio, where }, i) => {
    const speed = i === 0 ? `${relation(ratio)} ${other}` : times(ratio.mean);
    return `${speed} ${where}${verdictOf(ratio) === "noisy" ? " (undecided)" : ""}`;
  });
  return speeds.length === 0 ? "" : `${program} ${verb} at ${listed(speeds)}.`;
}

/**
 * Two ways to put speed ratios into a sentence. The terminal uses the factors of its tables, and the paper uses prose.
 *
 * Invariant: neither gives a figure for an undecided ratio.
 */

import { figure, times } from "../../src/measure/report/words.ts";
import { type Ratio, verdictOf } from "../../src/measure/statistics.ts";

export interface Phrasing {
  readonly verbs: Readonly<Record<GrammaticalNumber, string>>;
  /** Returns the speed, and the words that link it to the other program: "16% slower" and "than". */
  speedOf(ratio: Ratio): readonly [speed: string, link: string];
}

type GrammaticalNumber = "singular" | "plural";

/** For example "runs at 0.84x the speed of". */
export const FACTORS: Phrasing = {
  verbs: { singular: "runs at", plural: "run at" },
  speedOf: ({ mean }) => [times(mean), "the speed of"],
};

/** For example "is 16% slower than" or "is about 6.5 times as fast as". */
export const PROSE: Phrasing = {
  verbs: { singular: "is", plural: "are" },
  speedOf(ratio) {
    const percent = Math.round(100 * Math.abs(ratio.mean - 1));
    if (verdictOf(ratio) === "same" || percent === 0) return ["about as fast", "as"];
    if (ratio.mean >= 2) return [`about ${figure(ratio.mean)} times as fast`, "as"];
    return [`${percent}% ${ratio.mean > 1 ? "faster" : "slower"}`, "than"];
  },
};

/** Returns the words between the verb and the other program, for a decided ratio. */
export function relation(ratio: Ratio, phrasing: Phrasing): string {
  if (phrasing === FACTORS && verdictOf(ratio) === "same") return "the same speed as";
  return phrasing.speedOf(ratio).join(" ");
}

/** A ratio, and a phrase such as "in Go" that says where it was measured. */
export interface Case {
  readonly where: string;
  readonly ratio: Ratio;
}

/**
 * For example "channels are 20% slower than a lock in Go and 10% slower in TypeScript; the result is undecided in Python."
 * Empty if there are no cases.
 */
export function speedsInWords(
  [subject, number]: readonly [string, GrammaticalNumber],
  other: string,
  cases: readonly Case[],
  phrasing: Phrasing,
): string {
  const open = cases.filter(({ ratio }) => verdictOf(ratio) === "noisy");
  const undecided = `is undecided ${listed(open.map(({ where }) => where))}`;
  const speeds = cases
    .filter((each) => !open.includes(each))
    .map(({ ratio, where }, i) => {
      const [speed, link] = phrasing.speedOf(ratio);
      return i === 0 ? `${speed} ${link} ${other} ${where}` : `${speed} ${where}`;
    });
  if (speeds.length === 0)
    return open.length === 0 ? "" : `the speed of ${subject} relative to ${other} ${undecided}.`;
  return `${subject} ${phrasing.verbs[number]} ${listed(speeds)}${open.length === 0 ? "" : `; the result ${undecided}`}.`;
}

export function listed(parts: readonly string[]): string {
  return new Intl.ListFormat("en-GB").format(parts);
}

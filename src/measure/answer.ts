/**
 * Decides which of two programs is better, and by how much, from samples taken in rounds.
 *
 * The ratio is taken within each round, where both programs ran under the same conditions. The answer is the
 * geometric mean with a Student t interval on the logarithms.
 *
 * Invariant: a question is evaluated at most three times: after each number of rounds in EVALUATED_AFTER, and
 * at the end. Each evaluation has an error rate of 1.67 %, so the answer is wrong in at most 5 % of runs,
 * however many rounds were added (Bonferroni).
 */

/**
 * The numbers of rounds after which questions are evaluated. Undecided ones get more, up to MAX_ROUNDS.
 * Large differences are clear after three rounds, which leaves more time for the others.
 */
export const EVALUATED_AFTER = [3, 6] as const;
export const MAX_ROUNDS = 20;

/** Two-sided critical values of Student's t at 1.67 %, from 1 degree of freedom up. */
const CRITICAL_T: readonly number[] = [
  38.188, 7.649, 4.857, 3.961, 3.534, 3.287, 3.128, 3.016, 2.933, 2.87, 2.82, 2.779, 2.746, 2.718,
  2.694, 2.673, 2.655, 2.639, 2.625,
];

/** Ratios in this range count as no difference. */
const SAME: { readonly low: number; readonly high: number } = { low: 0.9, high: 1.1 };

/** The factor by which the first program is better; below 1 if it is worse. */
export interface Ratio {
  readonly mean: number;
  /** The lower end of the interval that contains the true ratio. */
  readonly low: number;
  readonly high: number;
  /** The number of rounds behind the ratio. */
  readonly rounds: number;
}

export type Verdict = "better" | "worse" | "same" | "noisy";

/**
 * Returns the ratio of two subjects over the rounds that both have; round i of one corresponds to round i of
 * the other. Undefined if there are fewer than two rounds or a sample is not positive.
 */
export function ratioOf(
  one: readonly number[],
  other: readonly number[],
  better: "lower" | "higher",
): Ratio | undefined {
  const rounds = Math.min(one.length, other.length);
  const logs = one.slice(0, rounds).map((sample, round) => {
    const ratio = sample / (other[round] as number);
    return better === "lower" ? -Math.log(ratio) : Math.log(ratio);
  });
  if (rounds < 2 || !logs.every(Number.isFinite)) return undefined;
  const mean = sum(logs) / rounds;
  const variance = sum(logs.map((log) => (log - mean) ** 2)) / (rounds - 1);
  const critical = CRITICAL_T[Math.min(rounds - 1, CRITICAL_T.length) - 1] as number;
  const margin = critical * Math.sqrt(variance / rounds);
  return {
    mean: Math.exp(mean),
    low: Math.exp(mean - margin),
    high: Math.exp(mean + margin),
    rounds,
  };
}

/**
 * The verdict for an interval: "same" if it lies within SAME, a winner if it lies on one side of 1, else
 * "noisy".
 */
export function verdictOf({ low, high }: Pick<Ratio, "low" | "high">): Verdict {
  if (low >= SAME.low && high <= SAME.high) return "same";
  if (low > 1) return "better";
  return high < 1 ? "worse" : "noisy";
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}

/**
 * The statistics of the benchmarks: the typical figure of one program's samples, and the ratio of two programs.
 *
 * The ratio is taken within each round, where both ran under the same conditions. The answer is the geometric mean of
 * these ratios, with Student's 95 % interval on their logarithms. The interval holds because the number of rounds never
 * depends on their results (rounds.ts).
 */

class EmptySampleError extends Error {
  override readonly name = "EmptySampleError";
}

/** Returns the quantile of a sample, with linear interpolation between neighbours. */
export function quantile(sample: readonly number[], share: number): number {
  if (!(share >= 0 && share <= 1)) {
    throw new RangeError(`quantile: the share is ${share}, but it lies between 0 and 1`);
  }
  const sorted = [...sample].sort((a, b) => a - b);
  const position = share * (sorted.length - 1);
  const below = sorted[Math.floor(position)];
  const above = sorted[Math.ceil(position)];
  if (below === undefined || above === undefined) {
    throw new EmptySampleError("quantile: the sample is empty, and needs 1 value at least");
  }
  return below + (above - below) * (position - Math.floor(position));
}

export function median(sample: readonly number[]): number {
  return quantile(sample, 0.5);
}

/** Returns the geometric mean of positive numbers. */
export function geometricMean(sample: readonly number[]): number {
  return Math.exp(sum(sample.map(Math.log)) / sample.length);
}

/**
 * Returns the figure that stands for a program's samples. It is their geometric mean, so that the quotient of two figures
 * is their ratio. Samples that are not all positive have none, and get their median.
 */
export function typical(sample: readonly number[]): number {
  return sample.length > 0 && sample.every((each) => each > 0)
    ? geometricMean(sample)
    : median(sample);
}

export function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}

/** The factor by which the first program is better; below 1 if it is worse. */
export interface Ratio {
  readonly mean: number;
  /** The lower end of the interval that contains the true ratio. */
  readonly low: number;
  readonly high: number;
  /** The number of rounds behind the ratio. */
  readonly rounds: number;
  /** If the rounds come from several runs: the ratio in each of them. */
  readonly runs?: readonly number[];
}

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
  const margin = criticalT(rounds - 1) * Math.sqrt(variance / rounds);
  return {
    mean: Math.exp(mean),
    low: Math.exp(mean - margin),
    high: Math.exp(mean + margin),
    rounds,
  };
}

/**
 * Like `ratioOf`, for samples of several runs, which have `roundsOfRuns` rounds. A machine can favour one program for a
 * whole run, so the interval is widened until it contains the ratio of each.
 */
export function ratioOfRuns(
  one: readonly number[],
  other: readonly number[],
  better: "lower" | "higher",
  roundsOfRuns: readonly number[],
): Ratio | undefined {
  const pooled = ratioOf(one, other, better);
  if (pooled === undefined) return undefined;
  const runs = roundsOfRuns.flatMap((rounds, run) => {
    const from = sum(roundsOfRuns.slice(0, run));
    const partOf = (samples: readonly number[]) => samples.slice(from, from + rounds);
    return ratioOf(partOf(one), partOf(other), better)?.mean ?? [];
  });
  const [low, high] = [Math.min(pooled.low, ...runs), Math.max(pooled.high, ...runs)];
  return { ...pooled, low, high, runs };
}

/** The two-sided critical value of Student's t at 5 %: exact up to 5 degrees of freedom, then a series within 0.1 %. */
function criticalT(degrees: number): number {
  const exact = [12.706, 4.303, 3.182, 2.776, 2.571][degrees - 1];
  return exact ?? 1.96 + 2.372 / degrees + 2.823 / degrees ** 2 + 2.556 / degrees ** 3;
}

/** Returns the ratio as seen from the other program. */
export function inverseOf({ mean, low, high, rounds, runs }: Ratio): Ratio {
  const inverse = { mean: 1 / mean, low: 1 / high, high: 1 / low, rounds };
  return runs === undefined ? inverse : { ...inverse, runs: runs.map((run) => 1 / run) };
}

/** In text, "same" is "no difference" and "noisy" is "undecided". */
export type Verdict = "better" | "worse" | "same" | "noisy";

/** An interval that contains 1 shows that there is no difference if it lies within this factor of 1. */
const SAME = 1.1;

/** Returns the verdict for an interval. A difference counts however small it is. */
export function verdictOf({ low, high }: Pick<Ratio, "low" | "high">): Verdict {
  if (low > 1) return "better";
  if (high < 1) return "worse";
  return low >= 1 / SAME && high <= SAME ? "same" : "noisy";
}

/**
 * The statistics of the benchmarks: the typical figure of one program's samples, and the ratio of two programs.
 *
 * The ratio is taken within each round, where both ran under the same conditions. The result is the geometric mean of
 * these ratios, with Student's 95 % interval on their logarithms. The interval holds only if the number of rounds does
 * not depend on their results (rounds.ts).
 */

/** Returns the quantile of a sample, with linear interpolation between neighbours. */
export function quantile(sample: readonly number[], share: number): number {
  if (!(share >= 0 && share <= 1)) {
    throw new RangeError(`quantile: share must be between 0 and 1, but got ${share}`);
  }
  const sorted = [...sample].sort((a, b) => a - b);
  const position = share * (sorted.length - 1);
  const below = sorted[Math.floor(position)];
  const above = sorted[Math.ceil(position)];
  if (below === undefined || above === undefined) {
    throw new RangeError("quantile: the sample is empty");
  }
  return below + (above - below) * (position - Math.floor(position));
}

export function median(sample: readonly number[]): number {
  return quantile(sample, 0.5);
}

/** Returns the geometric mean of positive numbers. */
export function geometricMean(sample: readonly number[]): number {
  // Relative to the first number, so that equal numbers give exactly their value.
  const scale = sample[0] || 1;
  return scale * Math.exp(sum(sample.map((each) => Math.log(each / scale))) / sample.length);
}

/**
 * Returns the figure that stands for a program's samples. It is their geometric mean, so that the
 * quotient of two figures is their ratio. Samples that are not all positive have none, and get
 * their median.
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
}

/**
 * Returns the ratio of two programs over the rounds that both have; round i of one corresponds to round i of
 * the other. Undefined if there are fewer than two rounds or a sample is not positive.
 */
export function ratioOf(
  one: readonly number[],
  other: readonly number[],
  better: "lower" | "higher",
  confidence: Confidence = 95,
): Ratio | undefined {
  const rounds = Math.min(one.length, other.length);
  const logs = one.slice(0, rounds).map((sample, round) => {
    const ratio = sample / (other[round] as number);
    return better === "lower" ? -Math.log(ratio) : Math.log(ratio);
  });
  if (rounds < 2 || !logs.every(Number.isFinite)) return undefined;
  const { mean, squaredError } = momentsOf(logs);
  return fromLogs(mean, criticalT(rounds - 1, confidence) * Math.sqrt(squaredError), rounds);
}

/** Like `ratioOf`, for samples from separate runs, whose rounds do not correspond. Uses Welch's interval. */
export function unpairedRatioOf(
  one: readonly number[],
  other: readonly number[],
  better: "lower" | "higher",
  confidence: Confidence,
): Ratio | undefined {
  const [a, b] = [momentsOf(one.map(Math.log)), momentsOf(other.map(Math.log))];
  const rounds = Math.min(one.length, other.length);
  const squaredError = a.squaredError + b.squaredError;
  if (rounds < 2 || !Number.isFinite(squaredError)) return undefined;
  const degrees =
    squaredError ** 2 /
    (a.squaredError ** 2 / (one.length - 1) + b.squaredError ** 2 / (other.length - 1));
  const margin = criticalT(Math.floor(degrees) || 1, confidence) * Math.sqrt(squaredError);
  return fromLogs(better === "higher" ? a.mean - b.mean : b.mean - a.mean, margin, rounds);
}

/** Returns the 95% confidence interval of a sample's geometric mean, under the conditions of `ratioOf`. */
export function intervalAround(
  sample: readonly number[],
): Pick<Ratio, "mean" | "low" | "high"> | undefined {
  return ratioOf(
    sample,
    sample.map(() => 1),
    "higher",
  );
}

/** Returns the mean and the square of its standard error. */
function momentsOf(sample: readonly number[]): { mean: number; squaredError: number } {
  const mean = sum(sample) / sample.length;
  const variance = sum(sample.map((each) => (each - mean) ** 2)) / (sample.length - 1);
  return { mean, squaredError: variance / sample.length };
}

function fromLogs(mean: number, margin: number, rounds: number): Ratio {
  return {
    mean: Math.exp(mean),
    low: Math.exp(mean - margin),
    high: Math.exp(mean + margin),
    rounds,
  };
}

/** A confidence level in percent. */
export type Confidence = 95 | 99;

/**
 * Two-sided critical values of Student's t: exact up to 5 degrees of freedom, then a series in
 * 1/degrees within 0.1%.
 */
const STUDENT = {
  95: { exact: [12.706, 4.303, 3.182, 2.776, 2.571], series: [1.96, 2.372, 2.823, 2.556] },
  99: { exact: [63.657, 9.925, 5.841, 4.604, 4.032], series: [2.576, 4.917, 8.835, 12.14, 12.06] },
};

function criticalT(degrees: number, confidence: Confidence): number {
  const { exact, series } = STUDENT[confidence];
  return exact[degrees - 1] ?? sum(series.map((term, power) => term / degrees ** power));
}

/** Returns the ratio as seen from the other program. */
export function inverseOf({ mean, low, high, rounds }: Ratio): Ratio {
  return { mean: 1 / mean, low: 1 / high, high: 1 / low, rounds };
}

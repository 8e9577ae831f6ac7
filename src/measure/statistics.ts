/**
 * Medians, spreads and ratios of samples.
 *
 * A ratio is taken within each round, where both sides ran under the same conditions, and then the median of
 * these ratios. The ratio of two medians would mix rounds.
 */

export class EmptySampleError extends Error {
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
  return Math.exp(sample.reduce((sum, value) => sum + Math.log(value), 0) / sample.length);
}

/** Returns the interquartile range relative to the median; 0 if all values are equal. */
export function spread(sample: readonly number[]): number {
  const distance = quantile(sample, 0.75) - quantile(sample, 0.25);
  return distance === 0 ? 0 : distance / median(sample);
}

/**
 * Returns the median of the ratios over the rounds in which both have a value; undefined if there are none.
 * Round i of one corresponds to round i of the other.
 */
export function medianRatio(
  values: readonly (number | undefined)[],
  reference: readonly (number | undefined)[],
): number | undefined {
  const ratios: number[] = [];
  values.forEach((value, round) => {
    const base = reference[round];
    if (value !== undefined && base !== undefined && base !== 0) ratios.push(value / base);
  });
  return ratios.length === 0 ? undefined : median(ratios);
}

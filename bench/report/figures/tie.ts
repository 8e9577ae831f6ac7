import type { Comparison } from "../../../src/tools/benchmark/results.ts";

/** In published results, a difference of this size or less is a tie, since identical programs can differ by almost as much. */
export const TIE = 0.03;

/** Judges the ratio as it is printed, with two decimals, so that two lines that show the same ratio agree. */
export function isTie(ratio: number): boolean {
  return Math.abs(Math.round(100 * ratio) - 100) <= Math.round(100 * TIE);
}

/**
 * Against another library, a margin of under 20% is only "close", since another machine or version can reverse it. An
 * undecided comparison is close if its whole interval is.
 */
export function isClose(
  { mean, low, high }: NonNullable<Comparison["ratio"]>,
  verdict: Comparison["verdict"],
): boolean {
  const ratios = verdict === "noisy" ? [low, high] : [mean];
  return ratios.every((ratio) => Math.abs(Math.round(100 * ratio) - 100) < 20);
}

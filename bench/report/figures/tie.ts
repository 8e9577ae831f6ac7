/** In published results, a difference of this size or less is a tie, since identical programs can differ by almost as much. */
export const TIE = 0.03;

/** Judges the ratio as it is printed, with two decimals, so that two lines that show the same ratio agree. */
export function isTie(ratio: number): boolean {
  return Math.abs(Math.round(100 * ratio) - 100) <= Math.round(100 * TIE);
}

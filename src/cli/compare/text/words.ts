/** Formats answers in words: "1.9 x as fast as Go (1.6 to 2.2)". */

import type { Ratio, Verdict } from "../rounds/answer.ts";
import type { RowPlan, SubjectPlan, Unit } from "../rounds/suite.ts";
import type { WorkDifference } from "../rounds/work.ts";

/** If the ends of an interval are further apart than this factor, the interval is not shown. */
const TELLING = 20;

/** Compares a pair in words that follow the name and figure of the first. */
export function answerInWords(
  { unit, better }: Pick<RowPlan, "unit" | "better">,
  other: SubjectPlan,
  verdict: Verdict,
  ratio: Ratio,
): string {
  const name = shortTitle(other);
  const range = (from: number, to: number) => `(${figure(from)} to ${figure(to)})`;
  if (verdict === "noisy") {
    const isTold = ratio.high / ratio.low < TELLING;
    return `too noisy to compare with ${name}${isTold ? ` ${range(ratio.low, ratio.high)}` : ""}`;
  }
  if (verdict === "same") return `no difference from ${name} ${range(ratio.low, ratio.high)}`;
  if (isSpeed(unit)) {
    return verdict === "better"
      ? `${figure(ratio.mean)} x as fast as ${name} ${range(ratio.low, ratio.high)}`
      : `${figure(1 / ratio.mean)} x as slow as ${name} ${range(1 / ratio.high, 1 / ratio.low)}`;
  }
  const what = unit === "B" ? "memory" : "size";
  return better === "higher"
    ? `${figure(ratio.mean)} x the ${what} of ${name} ${range(ratio.low, ratio.high)}`
    : `${figure(1 / ratio.mean)} x the ${what} of ${name} ${range(1 / ratio.high, 1 / ratio.low)}`;
}

/** Explains why two subjects are not compared. */
export function differenceInWords(
  { what, one, other }: WorkDifference,
  { title }: SubjectPlan,
): string {
  const name = shortTitle({ title });
  if (one === undefined && other === undefined) return `not compared with ${name}: ${what} unknown`;
  const size = (amount: number | undefined) =>
    amount === undefined ? "unknown" : amount.toLocaleString("en-US", { maximumFractionDigits: 2 });
  return `not compared with ${name}: ${size(one)} ${what}, ${name} ${size(other)}`;
}

/** "Go" for "Go, one core", and "threads" for "goroutine-kit, threads". */
function shortTitle({ title }: Pick<SubjectPlan, "title">): string {
  return title.replace(/^goroutine-kit, /, "").replace(/,.*$/, "");
}

function isSpeed(unit: Unit): boolean {
  return unit !== "B" && unit !== "";
}

/** Formats with two significant digits, or two decimals near 1 to show the side: 0.95, 1.08, 1.9, 12, 170. */
export function figure(ratio: number): string {
  if (ratio >= 0.9 && ratio < 1.1) return ratio.toFixed(2);
  return ratio.toLocaleString("en-US", { maximumSignificantDigits: 2 });
}

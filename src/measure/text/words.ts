/** Formats answers in words: "1.9 x as fast as Go (1.6 to 2.2)". */

import type { Ratio, Verdict } from "../answer.ts";
import type { Measured, RowPlan, SubjectPlan, Unit } from "../suite.ts";
import { MESSAGES, sizeOf, type WorkDifference } from "../work.ts";

/** If the ends of an interval are further apart than this factor, the interval is not shown. */
const TELLING = 20;

/** An undecided interval within this factor of 1 still shows that the two are close. */
const CLOSE = 1.25;

/** Compares a pair in words that follow the name and figure of the first. */
export function answerInWords(
  { unit, better }: Pick<RowPlan, "unit" | "better">,
  other: SubjectPlan,
  verdict: Verdict,
  ratio: Ratio,
): string {
  const name = shortTitle(other);
  const range = (from: number, to: number) => `(${figure(from)} to ${figure(to)})`;
  // Sizes are compared as they are, and times as speeds.
  const isInverse = !isSpeed(unit) && better === "lower";
  const interval = isInverse ? range(1 / ratio.high, 1 / ratio.low) : range(ratio.low, ratio.high);
  if (verdict === "noisy") {
    if (ratio.low >= 1 / CLOSE && ratio.high <= CLOSE)
      return `no clear difference from ${name} ${interval}`;
    const isTold = ratio.high / ratio.low < TELLING;
    return `too noisy to compare with ${name}${isTold ? ` ${interval}` : ""}`;
  }
  if (verdict === "same") return `no difference from ${name} ${interval}`;
  if (isSpeed(unit)) {
    return verdict === "better"
      ? `${figure(ratio.mean)} x as fast as ${name} ${interval}`
      : `${figure(1 / ratio.mean)} x as slow as ${name} ${range(1 / ratio.high, 1 / ratio.low)}`;
  }
  const what = unit === "B" ? "memory" : "size";
  return `${figure(isInverse ? 1 / ratio.mean : ratio.mean)} x the ${what} of ${name} ${interval}`;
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

/** For example ", with 4 messages a commit against 8"; empty unless both were counted. */
export function messagesInWords(one: Measured, other: Measured): string {
  const [own, others] = [one, other].map(({ work }) =>
    sizeOf(work, MESSAGES)?.toLocaleString("en-US", { maximumSignificantDigits: 2 }),
  );
  return own === undefined || others === undefined
    ? ""
    : `, with ${own} ${MESSAGES} against ${others}`;
}

/** "Go" for "Go, one core", and "our threads" for "goroutine-kit, threads". */
export function shortTitle({ title }: Pick<SubjectPlan, "title">): string {
  return title.replace(/^goroutine-kit, /, "our ").replace(/,.*$/, "");
}

/** True for units of time and for rates. */
export function isSpeed(unit: Unit): boolean {
  return unit !== "B" && unit !== "";
}

/** Formats with two significant digits, or two decimals near 1 to show the side: 0.95, 1.08, 1.9, 12, 170. */
export function figure(ratio: number): string {
  if (ratio >= 0.9 && ratio < 1.2) return ratio.toFixed(2);
  return ratio.toLocaleString("en-US", { maximumSignificantDigits: 2 });
}

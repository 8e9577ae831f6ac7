/**
 * Figures and comparisons in words: "173 ns", "1.90x the speed of Go (1.62 to 2.2)".
 *
 * Invariants: a figure without a ratio shows no more digits than its interval supports; each verdict has one name;
 * every ratio has the form "1.90x", and is shown whatever its verdict.
 */

import type { ProgramResult, RowResult } from "../results.ts";
import { clockOf, isPerOperation, type ProgramPlan, type RowPlan, type Unit } from "../row.ts";
import { intervalAround, inverseOf, type Ratio, typical } from "../statistics.ts";
import { type Verdict, verdictOf } from "../verdicts.ts";
import { IN_FLIGHT, type WorkDifference } from "../work.ts";

/** An interval whose ends are further apart than this factor says nothing, and is usually not printed. */
const WIDEST_INTERVAL = 20;
const TOO_WIDE = "(interval too wide)";

/** The names of the verdicts that have no winner. */
export const NO_WINNER = {
  same: "no difference",
  held: "no loss",
  close: "close",
  noisy: "undecided",
  floor: "within floor",
} as const;

/** Compares a pair in words that follow the name and figure of the first. */
export function comparisonInWords(
  row: Pick<RowPlan, "unit" | "better">,
  other: Pick<ProgramPlan, "title" | "shortTitle">,
  ratio: Ratio,
  verdict: Verdict = verdictOf(ratio),
): string {
  const name = shortTitle(other);
  const shown = shownRatio(row, ratio);
  const preposition = { same: "from", held: "against", close: "to", noisy: "against" };
  return verdict === "better" || verdict === "worse"
    ? `${formatOf(shown)(shown.mean)}x the ${isSpeed(row.unit) ? "speed" : "size"} of ${name} ${intervalOf(shown)}`
    : `${NO_WINNER[verdict]} ${preposition[verdict]} ${name}, ${ratioText(shown)}`;
}

/** Sizes are compared as they are, and times as speeds. */
export function shownRatio(
  { unit, better }: Pick<RowPlan, "unit" | "better">,
  ratio: Ratio,
): Ratio {
  return !isSpeed(unit) && better === "lower" ? inverseOf(ratio) : ratio;
}

/** For example "0.80x". */
export function times(ratio: number): string {
  return `${figure(ratio)}x`;
}

/** For example "0.80x (0.79 to 0.82)". */
export function ratioText(ratio: Ratio, widest = WIDEST_INTERVAL): string {
  return `${formatOf(ratio)(ratio.mean)}x ${intervalOf(ratio, widest)}`;
}

/** For example "(0.95 to 1.08)". */
export function intervalOf(ratio: Ratio, widest = WIDEST_INTERVAL): string {
  if (ratio.high / ratio.low >= widest) return TOO_WIDE;
  const text = formatOf(ratio);
  return `(${text(ratio.low)} to ${text(ratio.high)})`;
}

/** A ratio is rounded like the ends of its interval, so that it never appears to lie outside it. */
function formatOf({ low, high }: Ratio): (value: number) => string {
  return low > 1 || high < 1 ? apartFromOne : figure;
}

/** Adds digits to a value that would round to 1.00, since a win would then read like a tie. */
function apartFromOne(value: number): string {
  return (
    [figure(value), value.toFixed(3), value.toFixed(4)].find((text) => Number(text) !== 1) ??
    figure(value)
  );
}

/** For example "4 messages a commit against 8". */
export function differenceInWords({ what, one, other }: WorkDifference): string {
  if (one === undefined || other === undefined) return `${what} unknown`;
  const [own, others] = [one, other].map((size) =>
    size.toLocaleString("en-US", { maximumSignificantDigits: size < 1 ? 2 : 3 }),
  );
  const source = what === IN_FLIGHT ? " (by median latency; the other clients were stalled)" : "";
  return `${own} ${what} against ${others}${source}`;
}

export function shortTitle(program: Pick<ProgramPlan, "title" | "shortTitle">): string {
  return program.shortTitle ?? program.title;
}

/** True for units of time and for rates. */
export function isSpeed(unit: Unit): boolean {
  return unit !== "B" && unit !== "";
}

/** The words for a better and a worse figure in a row. */
export function comparatives({ unit, better }: RowResult): { better: string; worse: string } {
  if (isSpeed(unit)) return { better: "faster", worse: "slower" };
  return better === "lower"
    ? { better: "smaller", worse: "larger" }
    : { better: "larger", worse: "smaller" };
}

/** Formats a ratio with two decimals near 1, else with two significant digits: 0.054, 0.95, 1.38, 2.4, 170. */
export function figure(ratio: number): string {
  if (ratio >= 0.0995 && ratio < 2) return ratio.toFixed(2);
  if (ratio >= 2 && ratio < 9.95) return ratio.toFixed(1);
  return ratio.toLocaleString("en-US", { maximumSignificantDigits: 2 });
}

export function capitalized(text: string): string {
  return text.slice(0, 1).toUpperCase() + text.slice(1);
}

/** For example "Go, Python and TypeScript". */
export function listed(parts: readonly string[]): string {
  return new Intl.ListFormat("en-GB").format(parts);
}

/** "p99-latency" for "p99 latency". */
export function slug(text: string): string {
  return (text.toLowerCase().replaceAll(".", "_").match(/\w+/g) ?? []).join("-");
}

interface Step {
  readonly from: number;
  readonly suffix: string;
}

const TIME: readonly Step[] = [
  { from: 1e9, suffix: " s" },
  { from: 1e6, suffix: " ms" },
  { from: 1e3, suffix: " µs" },
  { from: 1, suffix: " ns" },
];

const BYTES: readonly Step[] = [
  { from: 1e9, suffix: " GB" },
  { from: 1e6, suffix: " MB" },
  { from: 1e3, suffix: " kB" },
  { from: 1, suffix: " B" },
];

/** Each unit in the smallest unit of its kind. */
const FACTORS: Readonly<Record<Unit, number>> = {
  ns: 1,
  us: 1e3,
  ms: 1e6,
  s: 1e9,
  B: 1,
  "1/s": 1,
  "": 1,
};

/** For example `173 ns`, `26.1 µs`, `15.7 kB`, `48,200/s`, `1.15 M/s`. */
export function amount(exact: number, unit: Unit, significant = 3): string {
  if (unit === "") return digits(exact);
  const value = Number(exact.toPrecision(significant));
  if (unit === "1/s") return value < 1e6 ? `${digits(value)}/s` : `${digits(value / 1e6)} M/s`;
  const steps = unit === "B" ? BYTES : TIME;
  const inSmallest = value * FACTORS[unit];
  const step = steps.find(({ from }) => Math.abs(inSmallest) >= from) ?? steps.at(-1);
  return step === undefined ? digits(value) : `${digits(inSmallest / step.from)}${step.suffix}`;
}

/**
 * Formats the typical value of samples. The third digit is shown only if the margin of their interval is below five
 * of its units. The second always is, since rounding to one could be off by a third.
 */
export function estimateOf(samples: readonly number[], unit: Unit): string {
  const [value, interval] = [typical(samples), intervalAround(samples)];
  const thirdDigit = 10 ** (Math.floor(Math.log10(value)) - 2);
  return amount(
    value,
    unit,
    interval !== undefined && interval.high - value < 5 * thirdDigit ? 3 : 2,
  );
}

/**
 * Formats the figure of a program; empty if it has none. A compared figure has three digits, so that its
 * ratios can be recomputed.
 */
export function figureOf(
  { unit, comparisons }: Pick<RowResult, "unit" | "comparisons">,
  program: ProgramResult | undefined,
): string {
  if (program?.summary === undefined || program.outcome.kind !== "measured") return "";
  const { mean, rounds } = program.summary;
  return program.isMeanOfRuns || comparisons.some(({ ratio }) => ratio !== undefined)
    ? amount(mean, unit)
    : estimateOf(program.outcome.samples.slice(0, rounds), unit);
}

/** Returns the interval that a table shows beside a figure. Only a time per operation has one. */
export const figureInterval: typeof intervalOfFigure = (row, program) =>
  isPerOperation(row) ? intervalOfFigure(row, program) : undefined;

/**
 * Returns the 95% confidence interval of a figure. Its text is in the unit of the figure: "446 ns"
 * is followed by "(155 to 1,280)". Undefined for a single round.
 */
export function intervalOfFigure(
  row: Pick<RowResult, "unit" | "comparisons">,
  program: ProgramResult | undefined,
): { readonly low: number; readonly high: number; readonly text: string } | undefined {
  if (program?.outcome.kind !== "measured") return undefined;
  const interval = intervalAround(program.outcome.samples.slice(0, program.summary?.rounds));
  if (interval === undefined) return undefined;
  const { mean, low, high } = interval;
  const shown = Number.parseFloat(figureOf(row, program).replaceAll(",", ""));
  // The figure's unit is a power of ten times the row's.
  const from = 10 ** Math.round(Math.log10(mean / shown));
  const ends = [low, high].map((end) => digits(Number((end / from).toPrecision(3))));
  return { low, high, text: high / low >= WIDEST_INTERVAL ? TOO_WIDE : `(${ends.join(" to ")})` };
}

/** Shortens an interval for a narrow column: "0.95–1.60" for "(0.95 to 1.60)". */
export function narrowInterval(text: string): string {
  return text === TOO_WIDE ? "too wide" : text.replace(/[()]/g, "").replace(" to ", "–");
}

/** Three significant digits, or four from 1,000 on, with thousands separators: 0.123, 1.23, 123, 4,096. */
export function digits(value: number): string {
  return value.toLocaleString("en-US", {
    maximumSignificantDigits: Math.abs(value) >= 1_000 ? 4 : 3,
  });
}

/** Names the clock of a row's figures; empty if they are neither times nor rates. */
export function clockInWords(row: RowResult): string {
  if (!isSpeed(row.unit)) return "";
  const clocks = new Set(row.programs.map((program) => clockOf(row, program)));
  if (clocks.size > 1) return "CPU time on one core, else wall time";
  if (clocks.has("virtual")) return "virtual time";
  return clocks.has("processor") ? "CPU time" : "wall time";
}

/** Says what a row's figures are, such as "CPU time per operation"; empty if they are neither times nor rates. */
export function quantityInWords(row: RowResult): string {
  const clock = clockInWords(row);
  if (!isPerOperation(row)) return clock;
  return `${clock}${clock.includes(",") ? "," : ""} per operation`;
}

/** True for a title such as "Wall time", which only names the row's clock. */
export function isClockTitle(title: string, row: RowResult): boolean {
  return title === capitalized(clockInWords(row));
}

/** For example "Throughput (CPU time)". */
export function withClock(label: string, row: RowResult): string {
  return isSpeed(row.unit) && !isClockTitle(label, row) ? `${label} (${clockInWords(row)})` : label;
}

/** For example "Ping-pong (CPU time per operation)". */
export function withQuantity(label: string, row: RowResult): string {
  if (!isSpeed(row.unit)) return label;
  const quantity = quantityInWords(row);
  return isClockTitle(label, row) ? capitalized(quantity) : `${label} (${quantity})`;
}

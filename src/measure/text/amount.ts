/**
 * Human-readable figures: three significant digits in a suitable unit.
 *
 * Invariant: the figure shown differs from the real one by less than a percent.
 */

import type { Unit } from "../suite.ts";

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
export function amount(value: number, unit: Unit): string {
  if (unit === "") return digits(value);
  if (unit === "1/s") return value < 1e6 ? `${digits(value)}/s` : `${digits(value / 1e6)} M/s`;
  const steps = unit === "B" ? BYTES : TIME;
  const inSmallest = value * FACTORS[unit];
  const step = steps.find(({ from }) => Math.abs(inSmallest) >= from) ?? steps.at(-1);
  return step === undefined ? digits(value) : `${digits(inSmallest / step.from)}${step.suffix}`;
}

/** Three significant digits with thousands separators: 0.123, 1.23, 12.3, 123, 1,230. */
export function digits(value: number): string {
  return value.toLocaleString("en-US", {
    maximumSignificantDigits: Math.abs(value) >= 1_000 ? 4 : 3,
  });
}

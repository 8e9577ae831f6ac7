/** The figures of a row of benchmarks, as bars from zero. */

import * as Plot from "@observablehq/plot";
import { caveatsOf } from "../../../src/tools/benchmark/judge.ts";
import {
  figureOf,
  intervalOfFigure,
  isSpeed,
  narrowInterval,
  withQuantity,
} from "../../../src/tools/benchmark/report/words.ts";
import type { ProgramResult, RowResult } from "../../../src/tools/benchmark/results.ts";
import { isPerOperation } from "../../../src/tools/benchmark/row.ts";
import { type Chart, drawTwice } from "./draw.ts";
import { colour } from "./palette.ts";
import { colourOf } from "./programs.ts";
import { rowChart } from "./rows.ts";
import { isUndecided } from "./sweep-lines.ts";

/** In a ranking, a bar is cut off at this multiple of the median, since it would reduce the others to slivers. */
const MAX_OF_MEDIAN = 6;
/** A whisker ends at this multiple of the longest bar, for the same reason. */
const MAX_REACH = 2;
const PALE = 0.35;
const BREAK = { stroke: colour("paper"), strokeWidth: 16, strokeDasharray: "3 3" };
const WHISKER = { y: "label", x1: "min", x2: "max", stroke: colour("ink"), strokeWidth: 1.5 };

/** Draws the programs from the best to the worst. */
export function rankedBarsChart(name: string, title: string, row: RowResult): Chart | undefined {
  const meanOf = (program: ProgramResult | undefined): number => program?.summary?.mean ?? 0;
  const programs = row.programs
    .filter(({ summary }) => summary)
    .sort((a, b) => meanOf(a) - meanOf(b));
  const longest = MAX_OF_MEDIAN * meanOf(programs[programs.length >> 1]);
  if (row.better === "higher") programs.reverse();
  return barsChart(name, title, { ...row, programs }, colourOf, longest);
}

/** Undefined if fewer than two programs have a figure. A bar beyond `longest` is cut off, and drawn with a break. */
export function barsChart(
  name: string,
  title: string,
  row: RowResult,
  colourFor: typeof colourOf = colourOf,
  longest: number = Number.POSITIVE_INFINITY,
): Chart | undefined {
  const { programs, unit, better } = row;
  // The intervals and the verdicts are those of one run, so they do not apply to the means of several.
  const isOneRun = !programs.some(({ isMeanOfRuns }) => isMeanOfRuns);
  const hasNoVerdict = row.comparisons.length === 0;
  const reach = MAX_REACH * Math.max(...programs.map(({ summary }) => summary?.mean ?? 0));
  const bars = programs.flatMap((program) => {
    // Bars with the same rounded figure get the same length.
    const mean = programs.find((each) => figureOf(row, each) === figureOf(row, program))?.summary
      ?.mean;
    if (mean === undefined) return [];
    const interval = isOneRun ? intervalOfFigure(row, program) : undefined;
    const runs = program.isMeanOfRuns && program.summary;
    const range = interval
      ? { min: interval.low, max: Math.min(interval.high, reach, longest) }
      : runs && { min: runs.min, max: Math.min(runs.max, longest) };
    const figure = [
      figureOf(row, program),
      ...caveatsOf({}, program).map(({ status }) => status),
    ].join(", ");
    return {
      label: program.title,
      mean: Math.min(mean, longest),
      isCut: mean > longest,
      range: mean > longest ? undefined : range,
      value: interval ? `${figure} ${interval.text}` : figure,
      brief: interval ? `${figure}\n${narrowInterval(interval.text)}` : figure,
      hasInterval: interval !== undefined,
      isPale: isOneRun && (hasNoVerdict || isUndecided(row, program)),
      colour: colourFor(program),
    };
  });
  if (bars.length < 2) return undefined;
  const description = `${title}: ${bars.map(({ label, value }) => `${label} ${value}`).join(", ")}.`;
  const hasPale = bars.some(({ isPale }) => isPale);
  const direction = `${better === "higher" ? "Longer" : "Shorter"} is ${isSpeed(unit) ? "faster" : "smaller"}`;
  const reading = [
    withQuantity(direction, row).replace(" (", isPerOperation(row) ? "\n(" : " ("),
    bars.some(({ hasInterval }) => hasInterval) && "Whiskers: 95% confidence intervals",
    hasPale && `Pale bars: ${hasNoVerdict ? "no verdict" : "undecided"}`,
  ]
    .filter(Boolean)
    .join("\n");
  const ranges = bars.flatMap(({ label, range }) => (range ? { label, ...range } : []));
  const gap = { y: "label", x1: 0.85 * longest, x2: longest };
  const marks = [
    Plot.ruleY(bars, { y: "label", stroke: colour("line") }),
    Plot.ruleY(bars, {
      y: "label",
      x1: 0,
      x2: "mean",
      stroke: "colour",
      strokeWidth: 14,
      ...(hasPale && { strokeOpacity: ({ isPale }) => (isPale ? PALE : 1) }),
    }),
    ranges.length > 0 ? Plot.ruleY(ranges, WHISKER) : null,
    ...bars.flatMap((bar) => (bar.isCut ? Plot.ruleY([bar], { ...gap, ...BREAK }) : [])),
    Plot.ruleX([0], { stroke: colour("faint") }),
  ];
  const drawn = drawTwice(description, (width, isNarrow) => {
    const shown = bars.map(({ label, value, brief }) => ({
      label,
      value: isNarrow ? brief : value,
    }));
    return rowChart(shown, width, reading, { x: { axis: null }, marks });
  });
  return { name, title, description, ...drawn };
}

/** Paired ratios: for each question, a dot at its ratio and a bar for its interval, against a line at 1. */

import * as Plot from "@observablehq/plot";
import type { Ratio } from "../../src/measure/statistics.ts";
import { figure, intervalOf } from "../../src/measure/text/words.ts";
import { type Chart, draw } from "./draw.ts";
import { type ColourName, colour } from "./palette.ts";
import { MARK_DY, rowLabels, rowLayout } from "./rows.ts";

export interface Line {
  readonly label: string;
  readonly colour: ColourName;
  readonly ratio: Ratio;
}

/** Undefined if there are no lines. */
export function ratiosChart(
  name: string,
  title: string,
  lines: readonly Line[],
): Chart | undefined {
  if (lines.length === 0) return undefined;
  const rows = lines.map(({ label, colour: own, ratio }) => ({
    ...ratio,
    label,
    colour: colour(own),
    value: `${figure(ratio.mean)} ${intervalOf(ratio)}`,
  }));
  const description = `${title}: ${rows.map(({ label, value }) => `${label} ${value}`).join(", ")}.`;
  const scale = ratioScale(rows);
  const mark = { y: "label", dy: MARK_DY } as const;
  const svg = draw(description, {
    ...rowLayout(rows.length),
    x: { ...scale, grid: true },
    y: { domain: rows.map(({ label }) => label), axis: null },
    marks: [
      Plot.axisX(scale.ticks, { text: tickText, label: null }),
      Plot.ruleX([1], { stroke: colour("ink") }),
      Plot.ruleY(rows, {
        ...mark,
        x1: "low",
        x2: "high",
        stroke: "colour",
        strokeWidth: 5,
        strokeOpacity: 0.45,
        strokeLinecap: "round",
      }),
      Plot.dot(rows, { ...mark, x: "mean", fill: "colour", r: 4 }),
      ...rowLabels(rows),
    ],
  });
  return { name, title, description, svg };
}

/** The factors between neighbouring ticks. */
const STEPS: readonly number[] = [1.1, 1.25, 1.5, 2, 3, 10, 100];
const MAX_TICKS = 6;

/** A log scale that contains 1 and all intervals, so that twice as fast and twice as slow are equally far from 1. */
export function ratioScale(
  ratios: readonly Ratio[],
): Plot.ScaleOptions & { readonly ticks: number[] } {
  const least = Math.min(1 / 1.01, ...ratios.map(({ low }) => low));
  const most = Math.max(1.01, ...ratios.map(({ high }) => high));
  const ticksOf = (step: number): number[] => {
    const first = Math.floor(Math.log(least) / Math.log(step));
    const last = Math.ceil(Math.log(most) / Math.log(step));
    return Array.from({ length: last - first + 1 }, (_, i) => step ** (first + i));
  };
  const ticks = STEPS.map(ticksOf).find(({ length }) => length <= MAX_TICKS) ?? [least, 1, most];
  return { type: "log", domain: [ticks[0], ticks.at(-1)], ticks };
}

/** The label of a tick. It is given as text, since a log scale would leave some of its formatted ticks blank. */
export function tickText(value: number): string {
  return value.toLocaleString("en-US", {
    maximumSignificantDigits: value < 1 ? 2 : value < 1_000 ? 3 : 4,
  });
}

/**
 * One row of the comparison: for each subject, a line from its best to its worst round and a dot at the median,
 * sorted best first. The scale is logarithmic if the figures differ much, since a library may be a hundred times
 * slower.
 */

import * as Plot from "@observablehq/plot";
import type {
  AnsweredRow as Row,
  SummedSubject as Subject,
  Summary,
} from "../../src/measure/results.ts";
import { amount } from "../../src/measure/text/amount.ts";
import { type Chart, draw } from "./draw.ts";
import { MARK_DY, rowLabels, rowLayout } from "./rows.ts";
import { colourOf } from "./subjects.ts";

interface Bar {
  readonly label: string;
  readonly colour: string;
  readonly summary: Summary;
  readonly value: string;
}

/** Undefined if fewer than two subjects have a figure. */
export function rangesChart(name: string, row: Row): Chart | undefined {
  const bars = row.subjects.flatMap((subject) => barOf(subject, row));
  if (bars.length < 2) return undefined;
  const sign = row.better === "lower" ? 1 : -1;
  bars.sort((a, b) => sign * (a.summary.median - b.summary.median));
  const description = `${row.title}: ${bars.map(({ label, value }) => `${label} ${value}`).join(", ")}.`;
  const scale = scaleOf(bars);
  const svg = draw(description, {
    ...rowLayout(bars.length),
    x: {
      ...scale,
      grid: true,
      label: null,
      tickFormat: (value: number) => amount(value, row.unit),
    },
    y: { domain: bars.map(({ label }) => label), axis: null },
    marks: [
      Plot.ruleY(bars, {
        y: "label",
        x1: (bar: Bar) => bar.summary.min,
        x2: (bar: Bar) => bar.summary.max,
        stroke: "colour",
        strokeWidth: 5,
        strokeOpacity: 0.35,
        strokeLinecap: "round",
        dy: MARK_DY,
      }),
      Plot.dot(bars, {
        y: "label",
        x: (bar: Bar) => bar.summary.median,
        fill: "colour",
        r: 4,
        dy: MARK_DY,
      }),
      ...rowLabels(bars),
    ],
  });
  const title = scale.type === "log" ? `${row.title} (log scale)` : row.title;
  return { name, title, description, svg };
}

function barOf(subject: Subject, { unit }: Row): Bar[] {
  const { summary, title: label } = subject;
  if (summary === undefined) return [];
  const value = amount(summary.median, unit);
  return [{ label, colour: colourOf(subject), summary, value }];
}

/** Logarithmic if the figures differ much and none is zero, else linear from zero. */
function scaleOf(bars: readonly Bar[]): Plot.ScaleOptions {
  const [least, most] = [
    Math.min(...bars.map(({ summary }) => summary.min)),
    Math.max(...bars.map(({ summary }) => summary.max)),
  ];
  if (least > 0 && most / least > 8) return powers(least, most);
  return { type: "linear", ticks: 4, domain: [Math.min(0, least), most], nice: true };
}

/** A log scale with a grid line at each power of ten. */
export function powers(least: number, most: number): Plot.ScaleOptions {
  const [first, last] = [Math.floor(Math.log10(least)), Math.ceil(Math.log10(most))];
  const all = Array.from({ length: last - first + 1 }, (_, i) => 10 ** (first + i));
  const every = Math.ceil(all.length / 5);
  return {
    type: "log",
    domain: [all[0], all.at(-1)],
    ticks: all.filter((_, i) => i % every === 0),
  };
}

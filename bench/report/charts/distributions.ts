/**
 * Latency distributions: for each program, a thin line over 90 % of all waits, a thick one over the middle half, a
 * dot at the median, and a tick at the 99th percentile.
 */

import * as Plot from "@observablehq/plot";
import { amount } from "../../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../../src/tools/benchmark/results.ts";
import { measuredOf } from "../../../src/tools/benchmark/row.ts";
import { type Chart, drawTwice } from "./draw.ts";
import { colourOf } from "./programs.ts";
import { rowChart } from "./rows.ts";

/** The shortest wait shown, since a log scale has no zero. */
const SHORTEST = 1e-3;

/** Undefined if fewer than two programs have a distribution. */
export function distributionsChart(name: string, row: RowResult): Chart | undefined {
  const boxes = row.programs.flatMap((program) => {
    const distribution = measuredOf(program)?.distribution ?? [];
    if (distribution.length === 0) return [];
    // Every language reports these quantiles (LATENCY_SHARES in harness/measure.ts).
    const at = (share: number) =>
      Math.max(SHORTEST, distribution.find((each) => each.share === share)?.value ?? Number.NaN);
    const box = { p25: at(0.25), p50: at(0.5), p75: at(0.75) };
    const tails = { p5: at(0.05), p95: at(0.95), p99: at(0.99) };
    const value = amount(box.p50, row.unit);
    return { label: program.title, value, colour: colourOf(program), ...box, ...tails };
  });
  if (boxes.length < 2) return undefined;
  boxes.sort((a, b) => a.p99 - b.p99);
  const description = `${row.title}, median and 99th percentile: ${boxes
    .map(({ label, p50, p99 }) => `${label} ${amount(p50, row.unit)} and ${amount(p99, row.unit)}`)
    .join(", ")}.`;
  const [least, most] = [
    Math.min(...boxes.map(({ p5 }) => p5)),
    Math.max(...boxes.map(({ p99 }) => p99)),
  ];
  const tickFormat = (value: number): string => amount(value, row.unit);
  const line = { y: "label", stroke: "colour" };
  const plot: Plot.PlotOptions = {
    x: { ...powers(least, most), grid: true, label: null, tickFormat },
    marks: [
      Plot.ruleY(boxes, { ...line, x1: "p5", x2: "p95", strokeWidth: 1.5 }),
      Plot.ruleY(boxes, { ...line, x1: "p25", x2: "p75", strokeWidth: 7, strokeOpacity: 0.45 }),
      Plot.dot(boxes, { y: "label", x: "p50", fill: "colour", r: 3.5 }),
      Plot.tickX(boxes, { ...line, x: "p99", strokeWidth: 2, inset: 7 }),
    ],
  };
  const drawn = drawTwice(description, (width) => rowChart(boxes, width, "Left is faster", plot));
  return { name, title: `${row.title} (log scale)`, description, ...drawn };
}

/** A log scale with a grid line at each power of ten. */
function powers(least: number, most: number): Plot.ScaleOptions {
  const [first, last] = [Math.floor(Math.log10(least)), Math.ceil(Math.log10(most))];
  const all = Array.from({ length: last - first + 1 }, (_, i) => 10 ** (first + i));
  const every = Math.ceil(all.length / 2);
  return {
    type: "log",
    domain: [all[0], all.at(-1)],
    ticks: all.filter((_, i) => i % every === 0),
  };
}

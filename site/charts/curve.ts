/** A paired ratio over the number of clients or nodes: a line through its values in a band of their intervals. */

import * as Plot from "@observablehq/plot";
import type { Ratio } from "../../src/measure/statistics.ts";
import { figure, intervalOf } from "../../src/measure/text/words.ts";
import { type Chart, draw } from "./draw.ts";
import { colour } from "./palette.ts";
import { ratioScale } from "./ratios.ts";

/** `points` are in the order of the axis. Undefined if there are fewer than two. */
export function curveChart(
  name: string,
  title: string,
  axis: string,
  points: readonly { readonly at: number; readonly ratio: Ratio }[],
): Chart | undefined {
  if (points.length < 2) return undefined;
  const rows = points.map(({ at, ratio }) => ({ at, ...ratio }));
  const description = `${title}: ${rows.map((row) => `${figure(row.mean)} ${intervalOf(row)} at ${row.at}`).join(", ")}.`;
  const svg = draw(description, {
    height: 230,
    marginLeft: 46,
    marginRight: 16,
    marginBottom: 40,
    marginTop: 12,
    x: {
      type: "log",
      inset: 22,
      ticks: rows.map(({ at }) => at),
      tickFormat: ",d",
      label: axis,
      labelAnchor: "center",
      labelArrow: "none",
    },
    y: { ...ratioScale(rows), grid: true, label: null },
    marks: [
      Plot.ruleY([1], { stroke: colour("ink") }),
      Plot.areaY(rows, { x: "at", y1: "low", y2: "high", fill: colour("go"), fillOpacity: 0.18 }),
      Plot.lineY(rows, { x: "at", y: "mean", stroke: colour("go"), strokeWidth: 2 }),
      Plot.dot(rows, { x: "at", y: "mean", fill: colour("go"), r: 3.5 }),
    ],
  });
  return { name, title, description, svg };
}

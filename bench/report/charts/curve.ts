/** A paired ratio over the number of clients or nodes: a line through its values in a band of their intervals. */

import * as Plot from "@observablehq/plot";
import { ratioText } from "../../../src/tools/benchmark/report/words.ts";
import type { Ratio } from "../../../src/tools/benchmark/statistics.ts";
import { type Chart, drawTwice } from "./draw.ts";
import { colour } from "./palette.ts";
import { ratioScale, tickText } from "./ratios.ts";

/** `points` are in the order of the axis. Undefined if there are fewer than two. */
export function curveChart(
  name: string,
  title: string,
  axis: string,
  points: readonly {
    readonly at: number;
    readonly ratio: Ratio;
    readonly text?: string | undefined;
  }[],
): Chart | undefined {
  if (points.length < 2) return undefined;
  const rows = points.map(({ at, ratio }) => ({ at, ...ratio }));
  const description = `${title}: ${points.map(({ at, ratio, text = ratioText(ratio) }) => `${text} at ${at}`).join(", ")}.`;
  const scale = ratioScale(rows);
  const drawn = drawTwice(description, () => ({
    height: 230,
    marginLeft: 46,
    marginRight: 16,
    marginBottom: 40,
    marginTop: 28,
    x: { type: "log", inset: 22 },
    y: { ...scale, grid: true },
    marks: [
      Plot.axisX(
        rows.map(({ at }) => at),
        { text: tickText, label: axis, labelAnchor: "center", labelArrow: "none" },
      ),
      Plot.axisY(scale.ticks, {
        text: tickText,
        label: "Above 1: goroutines are faster",
        labelAnchor: "top",
        labelArrow: "none",
      }),
      Plot.ruleY([1], { stroke: colour("ink") }),
      Plot.areaY(rows, { x: "at", y1: "low", y2: "high", fill: colour("go"), fillOpacity: 0.18 }),
      Plot.lineY(rows, { x: "at", y: "mean", stroke: colour("go"), strokeWidth: 2 }),
      Plot.dot(rows, { x: "at", y: "mean", fill: colour("go"), r: 3.5 }),
    ],
  }));
  return { name, title, description, ...drawn };
}

/** A chart that compares a metric of the two full Rafts file by file: goroutines to the left, threads to the right. */

import * as Plot from "@observablehq/plot";
import { type Chart, drawTwice, FONT_SIZE } from "../../bench/report/charts/draw.ts";
import { colour } from "../../bench/report/charts/palette.ts";
import type { Totals } from "../../src/tools/metrics/measure.ts";

export interface Pair {
  /** The name that both have in common, such as a file name. */
  readonly label: string;
  readonly go: Totals;
  readonly threads: Totals;
}

const SIDES = [
  { style: "go", heading: "goroutines", sign: -1 },
  { style: "threads", heading: "threads", sign: 1 },
] as const;

/** Undefined if there are no pairs. */
export function complexityChart(
  name: string,
  title: string,
  pairs: readonly Pair[],
  metric: (totals: Totals) => number,
): Chart | undefined {
  const some = pairs.filter(({ go, threads }) => metric(go) + metric(threads) > 0);
  if (some.length === 0) return undefined;
  const sorted = some.sort(
    (a, b) => metric(b.go) + metric(b.threads) - metric(a.go) - metric(a.threads),
  );
  const bars = sorted.flatMap((pair) =>
    SIDES.map(({ style, sign }) => {
      const value = metric(pair[style]);
      return { style, label: pair.label, value, shown: sign * value, colour: colour(style) };
    }),
  );
  const most = Math.max(1, ...bars.map(({ value }) => value));
  const description = `${title}, goroutines and threads: ${sorted
    .map(({ label, go, threads }) => `${label} ${metric(go)} and ${metric(threads)}`)
    .join(", ")}.`;
  const drawn = drawTwice(description, (_width, isNarrow) => ({
    height: 50 + 22 * sorted.length,
    marginLeft: 14 + Math.max(...sorted.map(({ label }) => label.length)) * FONT_SIZE * 0.66,
    marginRight: 12,
    marginTop: 26,
    marginBottom: 20,
    x: {
      domain: [-most, most].map((end) => end * (isNarrow ? 1.7 : 1.25)),
      ticks: [],
      label: null,
    },
    y: { domain: sorted.map(({ label }) => label), label: null, tickSize: 0 },
    marks: [
      Plot.barX(bars, { y: "label", x: "shown", fill: "colour", insetTop: 3, insetBottom: 3 }),
      Plot.ruleX([0], { stroke: colour("ink") }),
      ...SIDES.map(({ style, sign }) =>
        Plot.text(
          bars.filter((bar) => bar.style === style),
          {
            y: "label",
            x: "shown",
            text: "value",
            textAnchor: sign < 0 ? "end" : "start",
            dx: 4 * sign,
            fill: colour("faint"),
          },
        ),
      ),
      ...SIDES.map(({ style, heading, sign }) =>
        Plot.text([heading], {
          frameAnchor: sign < 0 ? "top-left" : "top-right",
          dy: -14,
          fill: colour(style),
          fontWeight: "bold",
        }),
      ),
    ],
  }));
  return { name, title, description, ...drawn };
}

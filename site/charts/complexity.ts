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

interface Side {
  readonly style: "go" | "threads";
  readonly label: string;
  readonly value: number;
  readonly shown: number;
  readonly colour: string;
}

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
  const sides = sorted.flatMap(({ label, go, threads }): Side[] => [
    { style: "go", label, value: metric(go), shown: -metric(go), colour: colour("go") },
    {
      style: "threads",
      label,
      value: metric(threads),
      shown: metric(threads),
      colour: colour("threads"),
    },
  ]);
  const most = Math.max(1, ...sides.map(({ value }) => value));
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
      Plot.barX(sides, { y: "label", x: "shown", fill: "colour", insetTop: 3, insetBottom: 3 }),
      Plot.ruleX([0], { stroke: colour("ink") }),
      ...(["go", "threads"] as const).map((style) =>
        Plot.text(
          sides.filter((side) => side.style === style),
          {
            y: "label",
            x: "shown",
            text: "value",
            textAnchor: style === "go" ? "end" : "start",
            dx: style === "go" ? -4 : 4,
            fill: colour("faint"),
          },
        ),
      ),
      Plot.text(["goroutines"], {
        frameAnchor: "top-left",
        textAnchor: "start",
        dy: -14,
        fill: colour("go"),
        fontWeight: "bold",
      }),
      Plot.text(["threads"], {
        frameAnchor: "top-right",
        textAnchor: "end",
        dy: -14,
        fill: colour("threads"),
        fontWeight: "bold",
      }),
    ],
  }));
  return { name, title, description, ...drawn };
}

/** A metric over the values of one parameter: a line for each program, with an error bar for each confidence interval. */

import * as Plot from "@observablehq/plot";
import type { Unit } from "../../src/measure/suite.ts";
import { amount } from "../../src/measure/text/words.ts";
import { wrapLine } from "../../src/tools/wrap.ts";
import { type Chart, drawTwice } from "./draw.ts";
import { type ColourName, colour } from "./palette.ts";
import { CHARACTER_PX } from "./rows.ts";

export interface Series {
  readonly label: string;
  readonly colour: ColourName;
  /** Dashed lines also have hollow dots, so that a pair can be told apart in greyscale. */
  readonly isDashed: boolean;
  /** `at` is one of the chart's values. */
  readonly points: readonly {
    readonly at: string;
    readonly mean: number;
    readonly low: number;
    readonly high: number;
  }[];
}

export interface Sweep {
  readonly name: string;
  readonly title: string;
  readonly axis: string;
  /** Evenly spaced along the axis. */
  readonly values: readonly string[];
  readonly unit: Unit;
  readonly series: readonly Series[];
}

const LINE_PX = 17;
const MARGIN_LEFT = 76;
/** Figures that span more than this factor get a logarithmic scale. */
const LINEAR_SPAN = 20;

/** The title and the legend are part of the drawing, so that its file is complete. Undefined if there are no points. */
export function sweepChart(sweep: Sweep): Chart | undefined {
  const { name, title, axis, values, unit } = sweep;
  const series = sweep.series.filter(({ points }) => points.length > 0);
  if (series.length === 0) return undefined;
  const described = series.map(
    ({ label, points }) =>
      `${label} ${points.map(({ at, mean }) => `${amount(mean, unit)} at ${at}`).join(", ")}`,
  );
  const description = `${title}, by ${axis}: ${described.join("; ")}.`;
  const scale = scaleOf(series.flatMap(({ points }) => points));
  const reading = `${unit === "1/s" ? "higher" : "lower"} is better${scale.type === "log" ? ", log scale" : ""}`;
  const drawn = drawTwice(description, (width) => {
    const heading = wrapLine(`${title} (${reading})`, Math.floor((width - 8) / CHARACTER_PX), "");
    const entryPx = 34 + CHARACTER_PX * Math.max(...series.map(({ label }) => label.length));
    const columns = 2 * entryPx <= width ? 2 : 1;
    const marginTop = 22 + LINE_PX * (heading.length + Math.ceil(series.length / columns));
    const place = (line: number, x: number) =>
      ({
        frameAnchor: "top-left",
        dx: x - MARGIN_LEFT,
        dy: 12 + LINE_PX * line - marginTop,
      }) as const;
    const text = (label: string, line: number, x: number) =>
      Plot.text([label], { ...place(line, x), lineAnchor: "middle", fill: colour("ink") });
    const labelPx = 6 + CHARACTER_PX * Math.max(...values.map(({ length }) => length));
    const stride = Math.ceil((values.length * labelPx) / (width - MARGIN_LEFT));
    return {
      height: marginTop + 240,
      marginTop,
      marginLeft: MARGIN_LEFT,
      marginRight: 12,
      marginBottom: 42,
      x: {
        type: "point",
        domain: values,
        ticks: values.filter((_, i) => i % stride === 0),
        label: axis,
        labelOffset: 36,
      },
      y: { type: scale.type, domain: scale.domain },
      marks: [
        Plot.gridY(scale.ticks),
        Plot.axisY(scale.ticks, {
          text: (tick: number) => (tick === 0 ? "0" : amount(tick, unit)),
          label: null,
        }),
        ...heading.map((line, i) => text(line, i, 4)),
        ...series.flatMap((each, i) => {
          const [line, x] = [
            heading.length + Math.floor(i / columns),
            10 + entryPx * (i % columns),
          ];
          return [
            Plot.dot([0], { ...place(line, x), ...dotOf(each) }),
            text(each.label, line, x + 10),
            ...marksOf(each, each.isDashed ? 4 : -4, scale.domain),
          ];
        }),
      ],
    };
  });
  return { name, title, description, ...drawn };
}

function dotOf({ colour: own, isDashed }: Series): Plot.DotOptions {
  return { r: 3.5, stroke: colour(own), fill: colour(isDashed ? "paper" : own) };
}

/** `dx` keeps the error bars of a pair apart. A bar that leaves the chart has no cap at that end. */
function marksOf(
  series: Series,
  dx: number,
  [bottom, top]: readonly [number, number],
): Plot.Markish[] {
  const { points, isDashed } = series;
  const common = { x: "at", dx, stroke: colour(series.colour) };
  const bars = points.map(({ at, low, high }) => ({
    at,
    low: Math.max(low, bottom),
    high: Math.min(high, top),
  }));
  const caps = points.flatMap(({ at, low, high }) =>
    [low, high].filter((y) => y >= bottom && y <= top).map((y) => ({ at, y })),
  );
  const dash: Plot.SymbolType = {
    draw(path: CanvasPath) {
      path.moveTo(-3.5, 0);
      path.lineTo(3.5, 0);
    },
  };
  return [
    Plot.line(points, { ...common, y: "mean", strokeDasharray: isDashed ? "5 4" : "none" }),
    Plot.ruleX(bars, { ...common, y1: "low", y2: "high", strokeWidth: 1.5 }),
    Plot.dot(caps, { ...common, y: "y", symbol: dash }),
    Plot.dot(points, { ...common, y: "mean", ...dotOf(series) }),
  ];
}

/** The scale reaches at most this factor beyond the figures, so that one very wide interval does not flatten all lines. */
const MAX_REACH = 3;

function scaleOf(points: Series["points"]): {
  type: "log" | "linear";
  domain: [number, number];
  ticks: number[];
} {
  const means = points.map(({ mean }) => mean);
  const [least, most] = [Math.min(...means), Math.max(...means)];
  const top = Math.min(MAX_REACH * most, Math.max(...points.map(({ high }) => high)));
  const upTo = (last: number): number[] => Array.from({ length: last + 1 }, (_, i) => i);
  if (most > LINEAR_SPAN * least) {
    const first = Math.floor(
      Math.log10(Math.max(least / MAX_REACH, Math.min(...points.map(({ low }) => low)))),
    );
    const last = Math.ceil(Math.log10(top));
    return {
      type: "log",
      domain: [10 ** first, 10 ** last],
      ticks: upTo(last - first).map((i) => 10 ** (first + i)),
    };
  }
  const decade = 10 ** Math.floor(Math.log10(top / 6));
  const step = decade * ([1, 2, 5].find((factor) => 6 * factor * decade >= top) ?? 10);
  const steps = Math.ceil(top / step);
  return { type: "linear", domain: [0, steps * step], ticks: upTo(steps).map((i) => i * step) };
}

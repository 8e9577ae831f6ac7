/** A line chart: a line for each series, with an error bar for each confidence interval. */

import * as Plot from "@observablehq/plot";
import type {
  ChartAxis,
  LineChart,
  Series,
} from "../../../src/tools/benchmark/report/presentation.ts";
import { amount, NO_WINNER } from "../../../src/tools/benchmark/report/words.ts";
import type { Value } from "../../../src/tools/benchmark/row.ts";
import { sum } from "../../../src/tools/benchmark/statistics.ts";
import { cellsOf } from "../../../src/tools/cells.ts";
import { printable } from "../../../src/tools/escape.ts";
import { wrapLine } from "../../../src/tools/wrap.ts";
import { CHARACTER_PX, type Chart, drawTwice, FONT_SIZE, withSentences } from "./draw.ts";
import { colour } from "./palette.ts";
import { colourOf } from "./programs.ts";

const LINE_PX = 17;
const MARGIN_LEFT = 76;
const MARGIN_RIGHT = 24;
const INSET = 20;
/** The room before the label of a legend entry. */
const KEY_PX = 48;
/** Figures that span more than this factor get a logarithmic scale. */
const LINEAR_SPAN = 20;
/** The scale reaches at most this factor beyond the figures, so that one very wide interval does not flatten all lines. */
const MAX_REACH = 3;

/** Neighbouring values are crowded if they are closer than this share of the axis. */
const MIN_GAP = 0.1;
/** A category's label is wrapped to its share of the axis, but to no fewer cells than this. */
const MIN_LABEL_CELLS = 5;

/** Dashes tell apart the lines of one colour, and symbols all lines, even in greyscale. */
const DASHES = ["none", "6 4", "1.5 3.5", "9 3 1.5 3"];
const SYMBOLS = ["circle", "square", "triangle", "diamond", "star", "cross", "wye"] as const;

/** Marks a point that has a note. Labels beside the points would overlap. */
function ringOf(note: string): Plot.DotOptions {
  const ring = { r: 7.5, stroke: colour("ink"), strokeWidth: 1 };
  return note === NO_WINNER.noisy ? { ...ring, strokeDasharray: "2 2" } : ring;
}

interface Line extends Series {
  readonly style: { readonly stroke: string; readonly strokeDasharray: string };
  readonly marker: Plot.DotOptions;
}

interface Scale {
  readonly type: "log" | "linear" | "point";
  readonly domain: readonly Value[];
  readonly ticks: readonly Value[];
}

/** True for numbers that are spaced evenly, like categories. */
function isOutOfScale({ type, domain }: Scale): boolean {
  return type === "point" && domain.every((value) => typeof value === "number");
}

/** The title and the legend are part of the drawing, so that its file is complete. Undefined if there are no points. */
export function sweepChart(chart: LineChart): Chart | undefined {
  const { name, title, x, isCumulative } = chart;
  const y: ChartAxis = isCumulative
    ? { text: (share) => `${Math.round(100 * Number(share))}%`, ...chart.y }
    : chart.y;
  const lines = styled(chart.series.filter(({ points }) => points.length > 0));
  if (lines.length === 0) return undefined;
  const described = lines.map(({ label, points }) => {
    // A distribution is described by its median, or by its end if it stays below 50%.
    const median = points.findIndex((point) => point.y >= 0.5);
    const told = isCumulative ? points.slice(median).slice(0, 1) : points;
    return `${label} ${told.map((point) => `${textOn(y, point.y)} at ${textOn(x, point.x)}`).join(", ")}`;
  });
  const description = `${title}, by ${x.label}: ${described.join("; ")}.`;
  const points = lines.flatMap((line) => line.points);
  const across = horizontalScale(x, [...new Set(points.map((point) => point.x))]);
  const up = scaleOf(isCumulative ? [{ y: 0 }, { y: 1 }] : points);
  const heading = `${title} (${labelOf(y, up)})`;
  const drawn = drawTwice(description, (width) => {
    const { marginTop, marks } = headingOf(heading, lines, width, !isCumulative);
    const labels = tickLabels(x, across, width);
    const extraPx = FONT_SIZE * Math.max(0, ...labels.values().map(({ length }) => length - 1));
    return {
      height: marginTop + 240 + extraPx,
      marginTop,
      marginLeft: MARGIN_LEFT,
      marginRight: MARGIN_RIGHT,
      marginBottom: 42 + extraPx,
      x: { type: across.type, domain: across.domain, ...spacingOf(across) },
      y: { type: up.type, domain: up.domain },
      marks: [
        Plot.gridY(up.ticks),
        Plot.axisY(up.ticks, { text: (tick: number) => textOn(y, tick), label: null }),
        Plot.axisX([...labels.keys()], {
          text: (tick: Value) => labels.get(tick)?.join("\n"),
          label: labelOf(x, across),
          labelAnchor: "center",
          labelArrow: "none",
          labelOffset: 36 + extraPx,
        }),
        ...marks,
        ...lines.flatMap((line, i) => {
          const path = { x: "x", y: "y", ...line.style };
          if (isCumulative) return Plot.line(line.points, { ...path, curve: "step-after" });
          // Nothing lies between two categories, so their points stand side by side without a line.
          if (across.type === "point" && !isOutOfScale(across))
            return pointMarks(line, up, 10 * (i - (lines.length - 1) / 2));
          return [Plot.line(line.points, path), ...pointMarks(line, up, 0)];
        }),
      ],
    };
  });
  return withSentences({ name, title, description, ...drawn }, chart.verdicts);
}

function labelOf({ label }: ChartAxis, scale: Scale): string {
  if (isOutOfScale(scale)) return `${label}, not to scale`;
  return scale.type === "log" ? `${label}, log scale` : label;
}

function textOn({ text, unit = "" }: ChartAxis, value: Value): string {
  return (
    text?.(value) ?? (typeof value === "string" || value === 0 ? `${value}` : amount(value, unit))
  );
}

function styled(series: readonly Series[]): readonly Line[] {
  const strokes = series.map(({ colour: own }) =>
    typeof own === "string" ? colour(own) : colourOf(own),
  );
  return series.map((each, i) => {
    const stroke = strokes[i] as string;
    const earlier = strokes.slice(0, i).filter((other) => other === stroke).length;
    return {
      ...each,
      style: { stroke, strokeDasharray: DASHES[earlier % DASHES.length] as string },
      marker: {
        r: 3.5,
        stroke,
        fill: i % 2 === 0 ? stroke : "none",
        symbol: SYMBOLS[i % SYMBOLS.length] ?? "circle",
      },
    };
  });
}

function dashOf(halfPx: number): Plot.SymbolType {
  return {
    draw(path: CanvasPath) {
      path.moveTo(-halfPx, 0);
      path.lineTo(halfPx, 0);
    },
  };
}

/** Returns the marks of the title and the legend, and the margin that they need. */
function headingOf(
  title: string,
  lines: readonly Line[],
  width: number,
  hasMarkers: boolean,
): { marginTop: number; marks: Plot.Markish[] } {
  const heading = wrapLine(title, Math.floor((width - 8) / CHARACTER_PX), "");
  const notes = new Set(lines.flatMap(({ points }) => points.flatMap(({ note }) => note ?? [])));
  const keys = [
    ...lines,
    ...[...notes].map((label) => ({ label, style: undefined, marker: ringOf(label) })),
  ];
  const labels = keys.map(({ label }) =>
    wrapLine(printable(label), Math.floor((width - KEY_PX) / CHARACTER_PX), ""),
  );
  const entryPx = KEY_PX + CHARACTER_PX * Math.max(...labels.flat().map(cellsOf));
  const columns = 2 * entryPx <= width ? 2 : 1;
  const entryRows = Math.max(...labels.map(({ length }) => length));
  const marginTop = 22 + LINE_PX * (heading.length + entryRows * Math.ceil(keys.length / columns));
  const place = (row: number, x: number) =>
    ({ frameAnchor: "top-left", dx: x - MARGIN_LEFT, dy: 12 + LINE_PX * row - marginTop }) as const;
  const text = (label: string, row: number, x: number) =>
    Plot.text([label], { ...place(row, x), lineAnchor: "middle", fill: colour("ink") });
  const entries = keys.flatMap(({ style, marker }, i) => {
    const row = heading.length + entryRows * Math.floor(i / columns);
    const x = 20 + entryPx * (i % columns);
    return [
      style && Plot.dot([0], { ...place(row, x), ...style, symbol: dashOf(15) }),
      hasMarkers ? Plot.dot([0], { ...place(row, x), ...marker }) : null,
      ...(labels[i] ?? []).map((line, below) => text(line, row + below, x + 21)),
    ];
  });
  return { marginTop, marks: [...heading.map((line, i) => text(line, i, 4)), ...entries] };
}

/** An error bar that leaves the chart has no cap at that end. */
function pointMarks(
  { points, style: { stroke }, marker }: Line,
  { domain }: Scale,
  dx: number,
): Plot.Markish[] {
  const [bottom, top] = domain as [number, number];
  const common = { x: "x", dx, stroke };
  const bars = points.map(({ x, y, low = y, high = y }) => ({
    x,
    low: Math.max(low, bottom),
    high: Math.min(high, top),
  }));
  const caps = points.flatMap(({ x, low, high }) =>
    [low, high].filter((y) => y !== undefined && y >= bottom && y <= top).map((y) => ({ x, y })),
  );
  return [
    Plot.ruleX(bars, { ...common, y1: "low", y2: "high", strokeOpacity: 0.7 }),
    Plot.dot(caps, { ...common, y: "y", symbol: dashOf(3.5) }),
    Plot.dot(points, { ...common, y: "y", ...marker }),
    ...points.map((point) =>
      point.note ? Plot.dot([point], { x: "x", y: "y", dx, ...ringOf(point.note) }) : null,
    ),
  ];
}

function horizontalScale({ text }: ChartAxis, values: readonly Value[]): Scale {
  if (!values.every((value) => typeof value === "number"))
    return { type: "point", domain: values, ticks: values };
  const scale = scaleOf(values.map((y) => ({ y })));
  if (text === undefined) return scale;
  const ticks = values.toSorted((a, b) => a - b);
  const [first = 0, last = 0] = [ticks[0], ticks.at(-1)];
  const types = scale.type === "log" ? (["log", "linear"] as const) : (["linear", "log"] as const);
  const type = types.find((each) =>
    each === "log" ? first > 0 && !isCrowded(ticks.map(Math.log)) : !isCrowded(ticks),
  );
  return type ? { type, domain: [first, last], ticks } : { type: "point", domain: ticks, ticks };
}

/** `places` ascend. Many of them are crowded only if a gap is below a third of the mean gap. */
function isCrowded(places: readonly number[]): boolean {
  const gaps = places.slice(1).map((place, i) => place - (places[i] as number));
  return Math.min(...gaps) < sum(gaps) * Math.min(MIN_GAP, 1 / (3 * gaps.length));
}

function spacingOf(scale: Scale): Plot.ScaleOptions {
  return { inset: INSET, ...(isOutOfScale(scale) && { padding: 0 }) };
}

/** Returns the lines of each tick's label, but leaves out a label that would touch the one before. */
function tickLabels(
  axis: ChartAxis,
  across: Scale,
  width: number,
): ReadonlyMap<Value, readonly string[]> {
  const { type, domain, ticks } = across;
  const [left, right] = [MARGIN_LEFT + INSET, width - MARGIN_RIGHT - INSET];
  const scale = Plot.scale({ x: { type, domain, ...spacingOf(across), range: [left, right] } });
  const cells = Math.floor(((right - left) / ticks.length - 6) / CHARACTER_PX);
  const labels = new Map<Value, readonly string[]>();
  let freePx = 0;
  for (const tick of ticks) {
    const text = printable(textOn(axis, tick));
    const lines =
      typeof tick === "string" ? wrapLine(text, Math.max(MIN_LABEL_CELLS, cells), "") : [text];
    const halfPx = 2 + (CHARACTER_PX * Math.max(...lines.map(cellsOf))) / 2;
    if (scale.apply(tick) - halfPx < freePx) continue;
    freePx = scale.apply(tick) + halfPx;
    labels.set(tick, lines);
  }
  return labels;
}

function scaleOf(points: readonly Omit<Series["points"][number], "x">[]): Scale {
  const figures = points.map(({ y }) => y);
  const [least, most] = [Math.min(...figures), Math.max(...figures)];
  const highest = Math.max(...points.map(({ y, high = y }) => high));
  const top = Math.max(0, Math.min(MAX_REACH * most, highest)) || 1;
  const range = (first: number, last: number): number[] =>
    Array.from({ length: last - first + 1 }, (_, i) => first + i);
  if (least > 0 && most > LINEAR_SPAN * least) {
    const bottom = Math.max(least / MAX_REACH, Math.min(...points.map(({ y, low = y }) => low)));
    // A figure just beyond a power of ten does not get a decade of its own.
    const powers = range(Math.floor(Math.log10(bottom * 1.1)), Math.ceil(Math.log10(top / 1.1)));
    const ticks = powers.map((power) => 10 ** power);
    return { type: "log", ticks, domain: [Math.min(bottom, ...ticks), Math.max(top, ...ticks)] };
  }
  const span = top - Math.min(0, least);
  const decade = 10 ** Math.floor(Math.log10(span / 6));
  const step = decade * ([1, 2, 5].find((factor) => 6 * factor * decade >= span) ?? 10);
  const steps = range(Math.min(0, Math.floor(least / step)), Math.ceil(top / step));
  const ticks = steps.map((i) => i * step);
  return { type: "linear", ticks, domain: [ticks[0] ?? 0, ticks.at(-1) ?? 1] };
}

/**
 * Figures over the number of nodes, clients or workers: for each subject, a line through the medians in a band from
 * the best to the worst round.
 */

import * as Plot from "@observablehq/plot";
import type { AnsweredRow as Row, SummedSubject as Subject } from "../../src/measure/results.ts";
import { amount } from "../../src/measure/text/amount.ts";
import { type Chart, draw } from "./draw.ts";
import { colour } from "./palette.ts";
import { colourOf } from "./subjects.ts";

interface Point {
  readonly at: number;
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly label: string;
  readonly colour: string;
}

/** Tells apart the lines of one colour. */
const DASHES = ["none", "6 4", "2 3"] as const;
type Dash = (typeof DASHES)[number];
const SIGNS: Readonly<Record<Dash, string>> = { none: "━━", "6 4": "╍╍", "2 3": "┅┅" };

/** Undefined if no subject has figures at two numbers. */
export function scalingChart(name: string, rows: readonly Row[]): Chart | undefined {
  const [first] = rows;
  if (first?.scale === undefined) return undefined;
  const { series, axis } = first.scale;
  const points = rows.flatMap((row) => row.subjects.flatMap((subject) => pointOf(row, subject)));
  const lines = grouped(points);
  if (![...lines.values()].some((line) => line.length > 1)) return undefined;
  const ends = [...lines.values()].flatMap((line) => line.slice(-1));
  const dashOf = ({ label, colour: own }: Point): Dash => {
    const alike = ends.filter((end) => end.colour === own).map((end) => end.label);
    return DASHES[alike.indexOf(label) % DASHES.length] ?? "none";
  };
  const description = `${series}: ${[...lines]
    .map(
      ([label, line]) =>
        `${label} ${line.map((p) => `${amount(p.median, first.unit)} at ${p.at}`).join(", ")}`,
    )
    .join("; ")}.`;
  const svg = draw(description, {
    height: 300,
    marginLeft: 78,
    marginRight: 16,
    marginBottom: 38,
    marginTop: 14 + 16 * ends.length,
    x: {
      type: "point",
      domain: [...new Set(points.map(({ at }) => at))].sort((a, b) => a - b),
      label: axis,
    },
    y: {
      grid: true,
      ticks: 5,
      zero: true,
      label: null,
      tickFormat: (value: number) => amount(value, first.unit),
    },
    marks: [
      Plot.areaY(points, {
        x: "at",
        y1: "min",
        y2: "max",
        z: "label",
        fill: "colour",
        fillOpacity: 0.15,
      }),
      ...DASHES.map((dash) =>
        Plot.lineY(
          points.filter((point) => dashOf(point) === dash),
          {
            x: "at",
            y: "median",
            z: "label",
            stroke: "colour",
            strokeWidth: 2,
            strokeDasharray: dash,
          },
        ),
      ),
      Plot.dot(points, { x: "at", y: "median", fill: "colour", r: 3 }),
      ...legend(ends, dashOf),
    ],
  });
  return { name, title: series, description, svg };
}

function pointOf({ scale }: Row, subject: Subject): Point[] {
  const { summary, title: label } = subject;
  if (summary === undefined || scale === undefined) return [];
  const { median, min, max } = summary;
  return [{ at: scale.at, median, min, max, label, colour: colourOf(subject) }];
}

function grouped(points: readonly Point[]): ReadonlyMap<string, Point[]> {
  const lines = new Map<string, Point[]>();
  for (const point of points) {
    lines.set(point.label, [...(lines.get(point.label) ?? []), point]);
  }
  for (const line of lines.values()) line.sort((a, b) => a.at - b.at);
  return lines;
}

/** A legend above the drawing, with the colour and dash of each subject. */
function legend(ends: readonly Point[], dashOf: (point: Point) => Dash): Plot.Markish[] {
  return ends.flatMap((point, i) => {
    const dy = -12 - 16 * (ends.length - 1 - i);
    return [
      Plot.text([point], {
        frameAnchor: "top-left",
        textAnchor: "start",
        dx: 30,
        dy,
        text: "label",
        lineAnchor: "middle",
        fill: colour("ink"),
      }),
      Plot.text([point], {
        frameAnchor: "top-left",
        textAnchor: "start",
        dx: 2,
        dy,
        text: () => SIGNS[dashOf(point)],
        lineAnchor: "middle",
        fill: "colour",
      }),
    ];
  });
}

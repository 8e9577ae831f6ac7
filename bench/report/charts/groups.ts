/** Bars from zero on one scale, in groups that each have a heading. */

import * as Plot from "@observablehq/plot";
import { CHARACTER_PX, type Chart, drawTwice } from "./draw.ts";
import { colour } from "./palette.ts";

export interface Bar {
  readonly label: string;
  readonly length: number;
  /** The figure, as it is printed. */
  readonly value: string;
  readonly colour: string;
}

export interface Group {
  readonly heading: string;
  readonly bars: readonly Bar[];
}

const LINE_PX = 20;
const GAP_PX = 8;
/** The distance between two groups, in lines. */
const GROUP_GAP = 0.6;

/** `reading` stands below the chart, and says what a bar measures. */
export function groupsChart(
  name: string,
  title: string,
  reading: string,
  groups: readonly Group[],
): Chart {
  const headings: { line: number; heading: string }[] = [];
  const bars: (Bar & { line: number })[] = [];
  let line = 0;
  for (const group of groups) {
    headings.push({ line: line++, heading: group.heading });
    for (const bar of group.bars) bars.push({ ...bar, line: line++ });
    line += GROUP_GAP;
  }
  const columnPx = (texts: readonly string[]): number =>
    2 * GAP_PX + CHARACTER_PX * Math.max(...texts.map(({ length }) => length));
  const marginLeft = columnPx(bars.map(({ label }) => label));
  const atLeft = { y: "line", frameAnchor: "left", dx: GAP_PX - marginLeft } as const;
  const ink = colour("ink");
  const sentences = groups.map(
    (group) =>
      `${group.heading}: ${group.bars.map(({ label, value }) => `${label} ${value}`).join(", ")}.`,
  );
  const description = `${title}. ${sentences.join(" ")}`;
  const drawn = drawTwice(description, () => ({
    height: LINE_PX * (line + 1.5),
    marginLeft,
    marginRight: columnPx(bars.map(({ value }) => value)),
    marginTop: 0.75 * LINE_PX,
    marginBottom: 0.75 * LINE_PX,
    x: { axis: null, zero: true },
    y: { axis: null, domain: [line, 0] },
    marks: [
      Plot.text(headings, { ...atLeft, text: "heading", fontWeight: 600, fill: ink }),
      Plot.text(bars, { ...atLeft, text: "label", fill: ink }),
      Plot.ruleY(bars, { y: "line", x1: 0, x2: "length", stroke: "colour", strokeWidth: 14 }),
      Plot.text(bars, {
        x: "length",
        y: "line",
        text: "value",
        textAnchor: "start",
        dx: GAP_PX,
        fill: ink,
      }),
      Plot.text([{ line, reading }], { ...atLeft, text: "reading", fill: colour("faint") }),
    ],
  }));
  return { name, title, description, ...drawn };
}

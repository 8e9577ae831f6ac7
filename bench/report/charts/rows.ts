/**
 * The layout of charts with one row for each program: its name at the left, its mark in the middle and its figure at
 * the right, all level. Names wrap, so they fit their column even in a wide font.
 */

import * as Plot from "@observablehq/plot";
import { printable } from "../../../src/tools/benchmark/report/escape.ts";
import { cellsOf } from "../../../src/tools/cells.ts";
import { wrapLine } from "../../../src/tools/wrap.ts";
import { CHARACTER_PX, FONT_SIZE } from "./draw.ts";
import { colour } from "./palette.ts";

export interface LabelledRow {
  readonly label: string;
  readonly value: string;
}

const LINE_PX = FONT_SIZE * 1.15;
const GAP_PX = 14;
/** The largest share of the width that the names may take. */
const MAX_NAMES = 0.42;

/** Returns the options of such a chart. `reading` stands below it, and says which side is better. */
export function rowChart(
  rows: readonly LabelledRow[],
  width: number,
  reading: string,
  { x = {}, marks = [] }: Pick<Plot.PlotOptions, "x" | "marks">,
): Plot.PlotOptions {
  const cells = Math.floor((width * MAX_NAMES - GAP_PX) / CHARACTER_PX);
  const names = rows.map(({ label }) => wrapLine(printable(label), cells, ""));
  const columnPx = (texts: readonly string[]): number =>
    GAP_PX + CHARACTER_PX * Math.max(...texts.map(cellsOf));
  const [marginLeft, marginRight] = [
    columnPx(names.flat()),
    columnPx(rows.map(({ value }) => value)),
  ];
  const rowPx = 12 + LINE_PX * Math.max(...names.map(({ length }) => length));
  const marginBottom = x.axis === null ? 24 : 44;
  const side = { y: "label", lineHeight: 1.15 } as const;
  return {
    height: marginBottom + 4 + rowPx * rows.length,
    marginLeft,
    marginRight,
    marginTop: 4,
    marginBottom,
    x,
    y: { type: "band", domain: rows.map(({ label }) => label), axis: null, padding: 0 },
    marks: [
      ...marks,
      Plot.text(rows, {
        ...side,
        text: (_, i) => names[i]?.join("\n"),
        frameAnchor: "left",
        textAnchor: "end",
        dx: 4 - GAP_PX,
        fill: colour("ink"),
      }),
      Plot.text(rows, {
        ...side,
        text: "value",
        frameAnchor: "right",
        textAnchor: "start",
        dx: GAP_PX - 4,
        fill: colour("ink"),
      }),
      Plot.text([printable(reading)], {
        frameAnchor: "bottom",
        dy: marginBottom - 5,
        fill: colour("faint"),
      }),
    ],
  };
}

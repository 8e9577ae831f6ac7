/**
 * The layout of charts with one row for each program: its name at the left, its mark in the middle and its figure at
 * the right, all level. Names wrap, so they fit their column even in a wide font.
 */

import * as Plot from "@observablehq/plot";
import { cellsOf } from "../../../src/tools/cells.ts";
import { printable } from "../../../src/tools/escape.ts";
import { wrapLine } from "../../../src/tools/wrap.ts";
import { CHARACTER_PX, FONT_SIZE } from "./draw.ts";
import { colour } from "./palette.ts";

export interface LabelledRow {
  readonly label: string;
  /** It may have several lines. */
  readonly value: string;
  /** Its position on the y axis, if the labels are not unique. */
  readonly key?: string;
  /** Set if it only names the rows below it. */
  readonly isHeading?: true;
}

const LINE_PX = FONT_SIZE * 1.15;
const GAP_PX = 14;
/** The largest share of the width that the names may take. */
const MAX_NAMES = 0.43;

const keyOf = ({ key, label }: LabelledRow): string => key ?? label;

/** Stands below a chart, and says which side is better. Two texts stand on both sides of a point, given as a share of the x axis. */
type Reading = string | { readonly at: number; readonly sides: readonly [string, string] };

/** Returns the options of such a chart. */
export function rowChart(
  rows: readonly LabelledRow[],
  width: number,
  reading: Reading,
  { x = {}, marks = [] }: Pick<Plot.PlotOptions, "x" | "marks">,
): Plot.PlotOptions {
  const cells = Math.floor((width * MAX_NAMES - GAP_PX) / CHARACTER_PX);
  const names = rows.map(({ label, isHeading }) =>
    isHeading ? [] : wrapLine(printable(label), cells, ""),
  );
  const columnPx = (texts: readonly string[]): number =>
    GAP_PX + CHARACTER_PX * Math.max(...texts.map(cellsOf));
  const marginLeft = columnPx(names.flat());
  const values = rows.map(({ value }) => value.split("\n"));
  const marginRight = Math.max(columnPx(values.flat()), roomFor(reading, width - marginLeft));
  const rowPx = 12 + LINE_PX * Math.max(...[...names, ...values].map(({ length }) => length));
  // A single text is centred below the marks.
  const readingCells = Math.floor((width - Math.abs(marginLeft - marginRight)) / CHARACTER_PX);
  const lines =
    typeof reading === "string"
      ? reading.split("\n").flatMap((line) => wrapLine(printable(line), readingCells, ""))
      : reading.sides[1].split("\n");
  const marginBottom = (x.axis === null ? 24 : 44) + LINE_PX * (lines.length - 1);
  const side = { y: keyOf, lineHeight: 1.15, fill: colour("ink") } as const;
  const left = { ...side, frameAnchor: "left" } as const;
  const heading = { ...left, text: "label", textAnchor: "start", fontWeight: 600 } as const;
  const below = { frameAnchor: "bottom", dy: marginBottom - 5, fill: colour("faint") } as const;
  return {
    height: marginBottom + 4 + rowPx * rows.length,
    marginLeft,
    marginRight,
    marginTop: 4,
    marginBottom,
    x,
    y: { type: "band", domain: rows.map(keyOf), axis: null, padding: 0 },
    marks: [
      ...marks,
      Plot.text(rows, {
        ...left,
        text: (_, i) => names[i]?.join("\n"),
        textAnchor: "end",
        dx: 4 - GAP_PX,
      }),
      Plot.text(rows, {
        ...side,
        text: "value",
        frameAnchor: "right",
        textAnchor: "start",
        dx: GAP_PX - 4,
      }),
      ...rows
        .filter(({ isHeading }) => isHeading)
        .map((row) => Plot.text([row], { ...heading, dx: 4 - marginLeft })),
      typeof reading === "string"
        ? Plot.text([lines.join("\n")], below)
        : reading.sides.map((text, i) =>
            Plot.text([text], {
              ...below,
              frameAnchor: "bottom-left",
              textAnchor: i === 0 ? "end" : "start",
              dx:
                reading.at * (width - marginLeft - marginRight) + (i === 0 ? -GAP_PX : GAP_PX) / 2,
            }),
          ),
    ],
  };
}

/** Returns the right margin with which the second side of a reading fits into `width`. */
function roomFor(reading: Reading, width: number): number {
  if (typeof reading === "string") return 0;
  const textPx = GAP_PX / 2 + CHARACTER_PX * Math.max(...reading.sides[1].split("\n").map(cellsOf));
  return width - (width - textPx) / reading.at;
}

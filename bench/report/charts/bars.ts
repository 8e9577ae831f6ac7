/** The figures of a row of benchmarks, as bars from zero. */

import * as Plot from "@observablehq/plot";
import { figureOf, isSpeed, withClock } from "../../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../../src/tools/benchmark/results.ts";
import { type Chart, drawTwice } from "./draw.ts";
import { colour } from "./palette.ts";
import { colourOf } from "./programs.ts";
import { rowChart } from "./rows.ts";

/** Undefined if fewer than two programs have a figure. */
export function barsChart(
  name: string,
  title: string,
  row: RowResult,
  colourFor: typeof colourOf = colourOf,
): Chart | undefined {
  const { subjects: programs, unit, better } = row;
  const bars = programs.flatMap((program) => {
    const mean = program.summary?.mean;
    if (mean === undefined) return [];
    return {
      label: program.title,
      mean,
      value: `${figureOf(row, program)}${program.isUneven ? ", uneven" : ""}`,
      colour: colourFor(program),
    };
  });
  if (bars.length < 2) return undefined;
  const description = `${title}: ${bars.map(({ label, value }) => `${label} ${value}`).join(", ")}.`;
  const reading = `${better === "higher" ? "Longer" : "Shorter"} is ${isSpeed(unit) ? "faster" : "smaller"}`;
  const marks = [
    Plot.ruleY(bars, { y: "label", stroke: colour("line") }),
    Plot.ruleY(bars, { y: "label", x1: 0, x2: "mean", stroke: "colour", strokeWidth: 14 }),
    Plot.ruleX([0], { stroke: colour("faint") }),
  ];
  const drawn = drawTwice(description, (width) =>
    rowChart(bars, width, withClock(reading, row), { x: { axis: null }, marks }),
  );
  return { name, title, description, ...drawn };
}

/** The charts of `--rate`, which show latency against throughput, for `npm run bench` and for the paper. */

import type { Parameter } from "../../../src/tools/benchmark/parameters.ts";
import {
  isSaturated,
  loadedRows,
  otherAxes,
  rateOf,
} from "../../../src/tools/benchmark/raft/offered-load.ts";
import { ACHIEVED } from "../../../src/tools/benchmark/raft/outcomes.ts";
import { floorOf } from "../../../src/tools/benchmark/report/comparisons.ts";
import type { LineChart, Series } from "../../../src/tools/benchmark/report/presentation.ts";
import { shortTitle } from "../../../src/tools/benchmark/report/words.ts";
import type { RowResult } from "../../../src/tools/benchmark/results.ts";
import { samplesBeside } from "../../../src/tools/benchmark/row.ts";
import { typical } from "../../../src/tools/benchmark/statistics.ts";
import { lineCharts } from "./lines.ts";

const QUANTILES = { latency: "Median latency", "latency-p99": "p99 latency" };

/** Returns the charts of the median and of p99 over the achieved rate. */
export function latencyCharts(
  rows: readonly RowResult[],
  parameters: readonly Parameter[] = [],
): readonly LineChart[] {
  return Object.entries(QUANTILES).flatMap(([metric, title]) => {
    const own = loadedRows(rows, metric).toSorted((a, b) => rateOf(a) - rateOf(b));
    if (own.length === 0) return [];
    const chart = {
      name: `${metric}-by-throughput`,
      title,
      caption: `${title} against throughput, with a point for each offered rate. Error bars are 95% confidence intervals.`,
      x: { label: "achieved throughput", unit: "1/s" },
      y: { label: "wall time, lower is better", unit: "ms" },
    } as const;
    const drawn = lineCharts(chart, own, otherAxes(rows, parameters), (_row, program) => ({
      label: shortTitle(program),
      x: typical(samplesBeside(program, ACHIEVED) ?? [0]),
      ...(isSaturated(program) && { note: "saturated" }),
    }));
    const points = [...new Set(own.map(rateOf))]
      .map((x) => {
        const programs = own.filter((row) => rateOf(row) === x).flatMap((row) => row.programs);
        return { x, y: floorOf(programs.filter((program) => !isSaturated(program))) };
      })
      .filter(({ y }) => y > 0);
    const floor: Series[] =
      points.length > 0 ? [{ label: "floor, without a Raft", colour: "ink", points }] : [];
    return drawn.map((each) => ({ ...each, series: [...each.series, ...floor] }));
  });
}

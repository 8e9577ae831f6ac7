/**
 * Reports the results of `--rate`, which offers commands at a fixed rate. A cluster that cannot keep up with that rate
 * is saturated. The table shows the rates that were achieved, and the charts show latency against throughput.
 */

import { type Parameter, settingsOf, sweptIn } from "../parameters.ts";
import { lineCharts } from "../report/charts.ts";
import { floorOf } from "../report/comparisons.ts";
import type { LineChart, Series } from "../report/presentation.ts";
import type { Table } from "../report/table.ts";
import { cellOf } from "../report/tables.ts";
import { estimateOf, shortTitle } from "../report/words.ts";
import type { ProgramResult, RowResult } from "../results.ts";
import { samplesBeside } from "../row.ts";
import { typical } from "../statistics.ts";
import { ACHIEVED, LATENESS, OFFERED } from "./outcomes.ts";
import { RATE } from "./parameters.ts";

/** A cluster keeps up if its achieved rate, as the table shows it, is at least this share of the offered rate. */
const KEEPS_UP = 0.98;

const QUANTILES = { latency: "Median latency", "latency-p99": "p99 latency" };

export function isSaturated(program: ProgramResult): boolean {
  const [offered, achieved] = [samplesBeside(program, OFFERED), samplesBeside(program, ACHIEVED)];
  return !!offered && !!achieved && typical(achieved) < KEEPS_UP * typical(offered);
}

const rateOf = ({ parameters }: RowResult): number => Number(parameters?.[RATE.key] ?? 0);

function loadedRows(rows: readonly RowResult[], metric: string | undefined): readonly RowResult[] {
  return rows.filter((row) => row.metric === metric && rateOf(row) > 0);
}

const otherAxes = (rows: readonly RowResult[], parameters: readonly Parameter[]): Parameter[] =>
  sweptIn(settingsOf(rows), parameters).filter((each) => each !== RATE);

/** The table is empty unless the rows have a rate. */
export function offeredLoadTable(
  rows: readonly RowResult[],
  parameters: readonly Parameter[] = [],
): Table {
  const others = otherAxes(rows, parameters);
  const lines = loadedRows(rows, rows[0]?.metric).flatMap((row) =>
    row.programs.flatMap((program) => {
      const [achieved, lateness] = [ACHIEVED, LATENESS].map((what) => samplesBeside(program, what));
      if (achieved === undefined || lateness === undefined) return [];
      const labels = [...others, RATE].map((each) => cellOf(row.parameters, each));
      const figures = [estimateOf(achieved, "1/s"), estimateOf(lateness, "us")];
      const status = isSaturated(program) ? "saturated" : "keeps up";
      return [[...labels, shortTitle(program), ...figures, status]];
    }),
  );
  const options = others.map(({ option }) => option);
  return {
    head: [...options, "offered", "program", "achieved", "p99 lateness", "status"],
    rows: lines,
    folds: [[...others.keys()]],
    note:
      "Latency runs from the time a command was due. Lateness is the part of it that passes before the load generator sends the command; the generator shares the leader's thread. " +
      (floorOf(rows.flatMap(({ programs }) => programs)) > 0
        ? "The floor is the latency of the same load without a Raft, and a smaller difference has no winner. "
        : "") +
      "Each client has one command in flight, so more --clients may raise the achieved rate.",
  };
}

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

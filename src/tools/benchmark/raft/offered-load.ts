/**
 * Reports the results of `--rate`, which offers commands at a fixed rate. A cluster that cannot keep up with that rate
 * is saturated. The table shows the rates that were achieved.
 */

import { type Parameter, settingsOf, sweptIn } from "../parameters.ts";
import { floorOf } from "../report/comparisons.ts";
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

export function isSaturated(program: ProgramResult): boolean {
  const [offered, achieved] = [samplesBeside(program, OFFERED), samplesBeside(program, ACHIEVED)];
  return !!offered && !!achieved && typical(achieved) < KEEPS_UP * typical(offered);
}

export const rateOf = ({ parameters }: RowResult): number => Number(parameters?.[RATE.key] ?? 0);

export function loadedRows(
  rows: readonly RowResult[],
  metric: string | undefined,
): readonly RowResult[] {
  return rows.filter((row) => row.metric === metric && rateOf(row) > 0);
}

export const otherAxes = (
  rows: readonly RowResult[],
  parameters: readonly Parameter[],
): Parameter[] => sweptIn(settingsOf(rows), parameters).filter((each) => each !== RATE);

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

/** The targets of a suite, and a table that marks the missed ones. */

import { columns } from "../../src/measure/report/blocks.ts";
import { amount, figure } from "../../src/measure/report/words.ts";
import { ratioOf, typical } from "../../src/measure/statistics.ts";
import type { Row } from "../../src/measure/suite.ts";

/** An upper limit for our figure in a row: relative to another figure, or else in the row's unit. */
export interface Aim {
  readonly row: string;
  readonly ours: string;
  readonly most: number;
  readonly beside?: string;
  /** The row of `beside`, if it is another. */
  readonly besideRow?: string;
}

/** Returns the figure that an aim limits; undefined if it was not measured. */
export function reached(
  { row, ours, beside, besideRow = row }: Aim,
  rows: readonly Row[],
): number | undefined {
  const samplesOf = (rowName: string, subject: string): readonly number[] => {
    const outcome = rows
      .find(({ name }) => name === rowName)
      ?.subjects.find(({ name }) => name === subject)?.outcome;
    return outcome?.kind === "measured" ? outcome.samples : [];
  };
  const own = samplesOf(row, ours);
  if (beside !== undefined) return ratioOf(own, samplesOf(besideRow, beside), "higher")?.mean;
  return own.length === 0 ? undefined : typical(own);
}

/** Returns a line for each aim that was measured; empty if there is none. */
export function aimsTable(aims: readonly Aim[], rows: readonly Row[]): string {
  const titleOf = (name: string): string =>
    [...rows, ...rows.flatMap(({ subjects }) => subjects)].find((each) => each.name === name)
      ?.title ?? name;
  const lines = aims.flatMap((aim) => {
    const value = reached(aim, rows);
    const row = rows.find(({ name }) => name === aim.row);
    if (value === undefined || row === undefined) return [];
    const other = aim.beside === aim.ours ? aim.besideRow : aim.beside;
    const what = `${row.title}: ${aim.ours}${other === undefined ? "" : ` / ${titleOf(other)}`}`;
    const shown = (of: number): string => (other === undefined ? amount(of, row.unit) : figure(of));
    return [[what, shown(value), shown(aim.most), value <= aim.most ? "" : "missed"]];
  });
  return lines.length === 0 ? "" : columns([["Targets", "measured", "at most"], ...lines]);
}

/** The lines of a sweep's charts, and the verdicts below them. */

import {
  type Parameter,
  settingsOf,
  valueIn,
  valuesIn,
} from "../../../src/tools/benchmark/parameters.ts";
import {
  type Findings,
  type Metric,
  verdictText,
} from "../../../src/tools/benchmark/report/findings.ts";
import type { LineChart } from "../../../src/tools/benchmark/report/presentation.ts";
import { talliesOf } from "../../../src/tools/benchmark/report/result.ts";
import {
  listed,
  NO_WINNER,
  ratioText,
  shownRatio,
  slug,
} from "../../../src/tools/benchmark/report/words.ts";
import type { ProgramResult, RowResult } from "../../../src/tools/benchmark/results.ts";
import type { Value } from "../../../src/tools/benchmark/row.ts";
import { lineCharts } from "../figures/lines.ts";

const UNEVEN_NOTE = "uneven: see the mean latency";

/** The parameter with the most values is the horizontal axis. */
export function sweepCharts(
  findings: Findings,
  { name, label: title, axes, rows }: Metric,
  what: string,
): readonly LineChart[] {
  const countOf = (axis: Parameter): number => valuesIn(settingsOf(rows), axis).length;
  const byCount = axes.toSorted((a, b) => countOf(b) - countOf(a));
  const [axis, ...others] = byCount as [Parameter, ...Parameter[]];
  const xOf = (row: RowResult): Value => valueIn(row.parameters, axis) ?? "";
  const { unit, better } = rows[0] as RowResult;
  const chart = {
    name: slug(`${name} by ${axis.option}`),
    title,
    caption: `${what} Error bars are 95% confidence intervals.`.trim(),
    x: { label: axis.label ?? axis.option, text: axis.text },
    y: { label: `${better} is better`, unit },
  };
  const sorted = rows.toSorted((a, b) => Number(xOf(a)) - Number(xOf(b)) || 0);
  const placeOf = (row: RowResult, program: ProgramResult) => ({
    label: findings.nameOf(program),
    x: xOf(row),
    ...(isUndecided(row, program) && { note: NO_WINNER.noisy }),
    ...(program.hasSetUp && { note: "looks like set-up" }),
    ...(program.isUneven && { note: UNEVEN_NOTE }),
  });
  return lineCharts(chart, sorted, others, placeOf, (own) => verdictsInWords(findings, own));
}

/** True if a program is on either side of an undecided comparison. */
export function isUndecided({ comparisons }: RowResult, { name }: ProgramResult): boolean {
  return comparisons.some(
    ({ verdict, one, other }) => verdict === "noisy" && [one, other].includes(name),
  );
}

/** Returns the verdicts of a chart's rows, such as "A against B and C: faster in 2 of 3 settings, undecided in 1." */
export function verdictsInWords(findings: Findings, rows: readonly RowResult[]): readonly string[] {
  const lines = talliesOf(findings, rows).map(({ one, other, comparisons }) => {
    const kinds = Map.groupBy(comparisons, (each) => verdictText(rows[0] as RowResult, each));
    const counts = [...kinds].map(([kind, { length }], i) => {
      if (length === rows.length) return length === 1 ? kind : `${kind} in every setting`;
      return `${kind} in ${length}${i === 0 ? ` of ${rows.length} settings` : ""}`;
    });
    return { one, other, verdict: counts.join(", "), ratio: comparisons[0]?.ratio };
  });
  // The intervals of two figures may overlap although that of their paired ratio excludes 1.
  const [row, only] = [rows[0] as RowResult, rows.length === 1 && lines.length === 1 && lines[0]];
  const ratio = only && only.ratio ? `, ${ratioText(shownRatio(row, only.ratio))}` : "";
  const groups = Map.groupBy(lines, ({ one, verdict }) => JSON.stringify([one, verdict]));
  return [...groups.values()].map(
    (group) =>
      `${group[0]?.one} against ${listed(group.map(({ other }) => other))}: ${group[0]?.verdict}${ratio}.`,
  );
}

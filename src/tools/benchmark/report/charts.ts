/** The data of a sweep's line charts. */

import { type Parameter, settingsOf, settingText, valueIn, valuesIn } from "../parameters.ts";
import type { ProgramResult, RowResult } from "../results.ts";
import type { Value } from "../row.ts";
import { intervalAround } from "../statistics.ts";
import { type Findings, isUndecided, type Metric } from "./findings.ts";
import type { LineChart, Series } from "./presentation.ts";
import { verdictsInWords } from "./result.ts";
import { NO_WINNER, slug, uniqueSlugs } from "./words.ts";

/** With more lines, each combination of the other parameters gets its own chart. */
const MAX_SERIES = 8;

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
    caption: `${what} Error bars are 95% confidence intervals.`,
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

/**
 * Returns a line for each program and each combination of `others`. `placeOf` names a figure's line and its place on
 * it, and `verdictsOf` sums up the rows of one chart.
 */
export function lineCharts(
  chart: Omit<LineChart, "series">,
  rows: readonly RowResult[],
  others: readonly Parameter[],
  placeOf: (row: RowResult, program: ProgramResult) => { label: string; x: Value; note?: string },
  verdictsOf: (rows: readonly RowResult[]) => readonly string[] = () => [],
): readonly LineChart[] {
  const panels = new Map<string, Map<string, Series>>();
  for (const row of rows) {
    const panel = settingText(row.parameters, others);
    const lines = panels.getOrInsert(panel, new Map());
    for (const program of row.programs) {
      const { outcome, summary } = program;
      if (outcome.kind !== "measured" || summary === undefined) continue;
      const { label, ...place } = placeOf(row, program);
      const interval = intervalAround(outcome.samples.slice(0, summary.rounds));
      const points = [
        ...(lines.get(label)?.points ?? []),
        { ...place, y: summary.mean, ...interval },
      ];
      lines.set(label, { label, colour: program, points });
    }
  }
  const within = (text: string, panel: string): string => [text, panel].filter(Boolean).join(", ");
  const merged = [...panels].flatMap(([panel, lines]) =>
    [...lines.values()].map((series) => ({ ...series, label: within(series.label, panel) })),
  );
  if (merged.length <= MAX_SERIES && [...panels.values()].every(({ size }) => size <= 2))
    return [{ ...chart, series: merged, verdicts: verdictsOf(rows) }];
  const nameOf = uniqueSlugs();
  return [...panels].map(([panel, lines]) => ({
    ...chart,
    name: nameOf(within(chart.name, panel)),
    title: within(chart.title, panel),
    series: [...lines.values()],
    verdicts: verdictsOf(rows.filter((row) => settingText(row.parameters, others) === panel)),
  }));
}

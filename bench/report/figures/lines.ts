/** Turns measured rows into the data of line charts. */

import { type Parameter, settingText } from "../../../src/tools/benchmark/parameters.ts";
import type { LineChart, Series } from "../../../src/tools/benchmark/report/presentation.ts";
import type { ProgramResult, RowResult } from "../../../src/tools/benchmark/results.ts";
import type { Value } from "../../../src/tools/benchmark/row.ts";
import { intervalAround } from "../../../src/tools/benchmark/statistics.ts";
import { uniqueSlugs } from "./file-names.ts";

/** With more lines, each combination of the other parameters gets its own chart. */
const MAX_SERIES = 8;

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

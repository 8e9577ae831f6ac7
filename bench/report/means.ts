/**
 * Gives the published pages typical figures. The reference run supplies the rows with their titles and units, but any one run can be
 * a third faster or slower than the next. So the pages show the geometric mean of all published runs instead.
 * Unlike with medians, the quotient of two such figures is then the mean of their ratios.
 */

import type { ProgramResult, RowResult } from "../../src/tools/benchmark/results.ts";
import { typical } from "../../src/tools/benchmark/statistics.ts";
import { figuresOver, type Published, rangeOf } from "./published-runs.ts";

/**
 * Replaces each figure and ratio with the geometric mean and the extremes of the runs. The size of a bundle stays as it is, and so does
 * a figure that the reference run cannot compare, such as the latency of a saturated cluster or of its only rival. The samples stay too, so the result must not be saved.
 */
export function withMeans(published: Published): Published {
  const suites = published.suites.map((suite) => ({
    ...suite,
    rows: suite.rows.map((row) => typicalRow(published, `${suite.name}/${row.name}`, row)),
  }));
  return { ...published, suites };
}

function typicalRow(published: Published, id: string, row: RowResult): RowResult {
  const reference = published.history.find(({ startedAt }) => startedAt === published.startedAt);
  const isUnfit = (name: string): boolean => reference?.figures[id]?.[name] === null;
  const hasNoFitRival = (name: string): boolean => {
    const pairs = row.pairs.filter(({ one, other }) => one === name || other === name);
    return pairs.length > 0 && pairs.every(({ one, other }) => isUnfit(one) || isUnfit(other));
  };
  const programs = row.programs.map((program): ProgramResult => {
    const runs = figuresOver(published, id, program.name);
    const isAlone = isUnfit(program.name) || hasNoFitRival(program.name);
    if (isAlone || runs.length === 0 || program.summary === undefined) return program;
    const [middle, min, max] = [typical(runs), Math.min(...runs), Math.max(...runs)];
    const summary = { ...program.summary, mean: middle, median: middle, min, max };
    return { ...program, summary, isMeanOfRuns: true };
  });
  const comparisons = row.comparisons.map((comparison) => {
    const range = rangeOf(published, id, comparison.one, comparison.other);
    if (range === undefined) return comparison;
    const { mean, low, high, rounds } = range;
    return { ...comparison, ratio: { mean, low, high, rounds } };
  });
  return { ...row, programs, comparisons };
}

/** For example "5.7 (5.0 to 6.3)", or only the middle if the ends look alike. */
export function spreadText(
  values: readonly number[],
  format: (value: number) => string,
  middle: number = typical(values),
): string {
  const [low, high] = [Math.min(...values), Math.max(...values)].map(format);
  return `${format(middle)}${low === high ? "" : ` (${low} to ${high})`}`;
}

/**
 * The published runs, and the ranges of their ratios. A ratio varies more between days and machines
 * than between the rounds of one run, so we publish its geometric mean and range over several runs, and not the interval of one.
 */

import { join } from "node:path";
import { rivalIn } from "../../src/tools/benchmark/report/comparisons.ts";
import { figure, shownRatio, times } from "../../src/tools/benchmark/report/words.ts";
import type { ResultSet, RowResult } from "../../src/tools/benchmark/results.ts";
import { type Ratio, typical } from "../../src/tools/benchmark/statistics.ts";
import { type Verdict, verdictOf } from "../../src/tools/benchmark/verdicts.ts";
import { ROOT, readText } from "../../src/tools/root.ts";
import { comparisonBetween, rowIn } from "./figures/lookup.ts";
import { isExact } from "./published-rows.ts";
import { processorInWords, readReferenceRun } from "./reference-run.ts";

export const PUBLISHED_RUNS = "site/published-runs.json";

/** The factor by which a new measurement may miss a range, and still count as within it. */
const TOLERANCE = 1.05;

export interface PublishedRun {
  readonly startedAt: string;
  readonly commit: string | null;
  readonly release: string;
  readonly cpu: string;
  readonly cores: number;
  readonly platform: string;
  readonly node: string;
  /**
   * By `suite/row` and program; their quotients are the run's ratios. Null stands for a figure that cannot be compared,
   * such as the latency of a saturated cluster.
   */
  readonly figures: Readonly<Record<string, Readonly<Record<string, number | null>>>>;
}

/** The reference run, which describes the rows, with all published runs from the oldest to the latest. */
export interface Published extends ResultSet {
  readonly history: readonly PublishedRun[];
}

/** Returns the runs that a row's range covers. */
export function entriesOf(history: readonly PublishedRun[], id: string): readonly PublishedRun[] {
  return history.filter(({ figures }) => id in figures);
}

const EITHER = new Intl.ListFormat("en-GB", { type: "disjunction" });

/** For example "Node 26 and 2 cores of an AMD EPYC or an Intel Xeon". */
export function setupsOf(history: readonly PublishedRun[]): string {
  const anyOf = (textOf: (run: PublishedRun) => string): string =>
    EITHER.format(new Set(history.map(textOf).sort()));
  const nodes = anyOf(({ node }) => node.replace(/\..*/, ""));
  const cores = anyOf((run) => `${run.cores}`);
  return `Node ${nodes} and ${cores} cores of ${anyOf(({ cpu }) => processorInWords(cpu))}`;
}

export function readPublished(root: string = ROOT): Published {
  return { ...readReferenceRun(root), history: JSON.parse(readText(join(root, PUBLISHED_RUNS))) };
}

/** Returns a program's figure in each run that has one. Like a ratio, it omits a run that lacks a rival's, unless most do. */
export function figuresOver({ history }: Published, id: string, name: string): readonly number[] {
  const runs = entriesOf(history, id).map(({ figures }) => figures[id] ?? {});
  const whole = runs.filter((figures) => !Object.values(figures).includes(null));
  return (2 * whole.length > runs.length ? whole : runs).flatMap((figures) => figures[name] ?? []);
}

/** `mean` is the geometric mean of the runs, `low` and `high` are the extremes that were measured, and `rounds` counts the runs. */
export interface Range extends Ratio {
  /** "noisy" means that the runs disagree. */
  readonly verdict: Verdict;
  /** Set if the ratio depends only on the code. It is then that of the reference run. */
  readonly isExact?: true;
}

/** Returns the factor by which `one` is better than `other`; undefined unless the reference run and most others compare them. */
export function rangeOf(
  { suites, history }: Published,
  id: string,
  one: string,
  other: string,
): Range | undefined {
  const row = rowIn(suites, id);
  const comparison = comparisonBetween(row, one, other);
  if (row === undefined || comparison?.ratio === undefined) return undefined;
  const rival = rivalIn(row, comparison);
  if (isExact(id))
    return { ...comparison.ratio, verdict: verdictOf(comparison.ratio, rival), isExact: true };
  const pairs = entriesOf(history, id).filter(({ figures }) =>
    [one, other].every((name) => figures[id]?.[name] !== undefined),
  );
  const ratios = pairs.flatMap(({ figures }) => {
    const [a, b] = [figures[id]?.[one], figures[id]?.[other]];
    return a && b ? (row.better === "higher" ? a / b : b / a) : [];
  });
  if (2 * ratios.length <= pairs.length) return undefined;
  const [least, most] = [Math.min(...ratios), Math.max(...ratios)];
  // With the smallest lead as its mean, a ratio has a winner only if every run has the same one.
  const canWin = ratios.length === pairs.length && !comparison.isWithinFloor;
  const lead = canWin ? Math.min(Math.max(least, 1), most) : 1;
  const ends = { low: least, high: most, rounds: ratios.length };
  return { ...ends, mean: typical(ratios), verdict: verdictOf({ ...ends, mean: lead }, rival) };
}

/** For example "0.98x (0.89 to 1.04)". Like any ratio, it compares sizes as they are, and times as speeds. */
export function rangeText(row: Pick<RowResult, "unit" | "better">, range: Range): string {
  const shown = shownRatio(row, range);
  if (range.isExact || figure(shown.low) === figure(shown.high)) return times(shown.mean);
  // All three get the decimals of the smallest, which needs the most.
  const decimals = figure(shown.low).split(".")[1]?.length ?? 0;
  const [mean, low, high] = [shown.mean, shown.low, shown.high].map((n) => n.toFixed(decimals));
  return `${mean}x (${low} to ${high})`;
}

/** False only if the whole interval misses the range by more than the tolerance. */
export function liesWithin(interval: Ratio, range: Ratio): boolean {
  return interval.high >= range.low / TOLERANCE && interval.low <= range.high * TOLERANCE;
}

/** Finds the rows, programs and comparisons of a run by their ids. */

import type { Comparison, ProgramResult, RowResult, Run, SuiteResult } from "../results.ts";
import { type MeasuredProgram, measuredOf, type Pair, type Row } from "../row.ts";
import { inverseOf, typical } from "../statistics.ts";
import type { Rival } from "../verdicts.ts";

/** Returns the rows of one suite of a run; none if the run lacks it. */
export function rowsOfSuite(suites: readonly SuiteResult[], suite: string): readonly RowResult[] {
  return suites.find(({ name }) => name === suite)?.rows ?? [];
}

/** Returns all rows of a run, each with its `suite/row`. */
export function rowsById({ suites }: Run): readonly (readonly [id: string, row: RowResult])[] {
  return suites.flatMap(({ name, rows }) =>
    rows.map((row) => [`${name}/${row.name}`, row] as const),
  );
}

/** Returns the row `suite/row` of a run. */
export function rowIn(suites: readonly SuiteResult[], id: string): RowResult | undefined {
  // The name of a row may contain slashes itself, as in "operations/await/select-2".
  const [suite = "", ...rest] = id.split("/");
  return rowsOfSuite(suites, suite).find(({ name }) => name === rest.join("/"));
}

/** Returns the row's comparison of two programs as seen from the first, in whichever order it was asked. */
export function comparisonBetween(
  row: RowResult | undefined,
  one: string,
  other: string,
): Omit<Comparison, "words"> | undefined {
  const asked = row?.comparisons.find(
    (each) =>
      (each.one === one && each.other === other) || (each.one === other && each.other === one),
  );
  if (asked === undefined || asked.one === one) return asked;
  const { words: _words, ratio, verdict, ...pair } = asked;
  const swapped = verdict === "better" ? "worse" : verdict === "worse" ? "better" : verdict;
  return { ...pair, one, other, verdict: swapped, ...(ratio && { ratio: inverseOf(ratio) }) };
}

/** Returns the highest floor of these programs, or 0 if none has one. A floor is the result of the harness alone. */
export function floorOf(programs: readonly (MeasuredProgram | undefined)[]): number {
  return Math.max(0, ...programs.map((each) => typical(measuredOf(each)?.floor ?? [0])));
}

export function rivalIn(row: Row, pair: Pair): Rival {
  if (pair.isGuard) return "guard";
  const [one, other] = programsOf(row, pair);
  return pair.baseline ? "baseline" : one?.side === other?.side ? "peer" : "library";
}

export function programsOf(
  { programs }: Pick<RowResult, "programs">,
  { one, other }: Pair,
): readonly (ProgramResult | undefined)[] {
  return [one, other].map((name) => programs.find((program) => program.name === name));
}

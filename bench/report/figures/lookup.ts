/** Finds the rows and comparisons of a run by their ids, for the suites, the reports and the site. */

import type {
  Comparison,
  RowResult,
  Run,
  SuiteResult,
} from "../../../src/tools/benchmark/results.ts";
import { inverseOf } from "../../../src/tools/benchmark/statistics.ts";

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

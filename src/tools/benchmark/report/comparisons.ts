/**
 * Compares the programs of a measured row. For each pair, it finds whether the first is better than the other. A
 * comparison is a ratio with a confidence interval and a verdict, or a statement that the two did different work.
 */

import type { Comparison, ProgramResult, RowResult, SuiteResult } from "../results.ts";
import { type MeasuredProgram, type Pair, type Row, roundCounts } from "../row.ts";
import { median, type Ratio, ratioOf, typical, unpairedRatioOf } from "../statistics.ts";
import { type Rival, verdictOf } from "../verdicts.ts";
import { BYTES, differencesInWork } from "../work.ts";
import { comparisonInWords, differenceInWords, shortTitle } from "./words.ts";

export function comparedRow(row: Row, pairs: readonly Pair[]): RowResult {
  const comparisons = pairs.flatMap((pair) => comparisonOf(row, pair) ?? []);
  const rounds = Math.min(...roundCounts(row));
  return {
    ...row,
    programs: row.programs.map((program) => summed(program, rounds)),
    comparisons,
  };
}

/** Returns the rows of one suite of a run; none if the run lacks it. */
export function rowsOfSuite(suites: readonly SuiteResult[], suite: string): readonly RowResult[] {
  return suites.find(({ name }) => name === suite)?.rows ?? [];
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
): Comparison | undefined {
  if (row === undefined) return undefined;
  const asked = row.comparisons.find(
    (comparison) =>
      (comparison.one === one && comparison.other === other) ||
      (comparison.one === other && comparison.other === one),
  );
  if (asked === undefined || asked.one === one) return asked && rejudged(row, asked);
  return comparisonOf(row, { ...pairOf(asked), one, other });
}

export function pairOf({
  verdict: _verdict,
  ratio: _ratio,
  words: _words,
  isWithinFloor: _floor,
  ...pair
}: Comparison): Pair {
  return pair;
}

/** Returns the highest floor of these programs, or 0 if none has one. A floor is the result of the harness alone. */
export function floorOf(programs: readonly (MeasuredProgram | undefined)[]): number {
  return Math.max(
    0,
    ...programs.map((program) =>
      program?.outcome.kind === "measured" && program.outcome.floor
        ? typical(program.outcome.floor)
        : 0,
    ),
  );
}

function summed(program: MeasuredProgram, rounds: number): ProgramResult {
  if (program.outcome.kind !== "measured") return program;
  const { samples } = program.outcome;
  const summary = {
    mean: typical(samples.slice(0, rounds)),
    median: median(samples.slice(0, rounds)),
    rounds,
    min: Math.min(...samples),
    max: Math.max(...samples),
  };
  return { ...program, summary };
}

/** Returns the comparison for a pair; undefined if one of the two has no figures, or too few for a ratio. */
function comparisonOf(row: Row, pair: Pair): Comparison | undefined {
  const [one, other] = programsOf(row, pair);
  if (one?.outcome.kind !== "measured" || other?.outcome.kind !== "measured") return undefined;
  const differences = differencesInWork(one.outcome, other.outcome).filter(
    ({ what }) => !(pair.hasOtherEncoding && what === BYTES),
  );
  if (differences.length > 0 && !pair.isSameJob) {
    const words = `not compared with ${shortTitle(other)}: ${differences.map(differenceInWords).join(", ")}`;
    return { ...pair, verdict: "different work", words };
  }
  const ratio = ratioFor(row, pair, one.outcome.samples, other.outcome.samples);
  if (ratio === undefined) return undefined;
  // Two implementations differ in their encodings anyway.
  const beside = differences
    .filter(({ what, one, other }) => what !== BYTES && one !== undefined && other !== undefined)
    .map((difference) => `, with ${differenceInWords(difference)}`);
  return judged(row, pair, ratio, beside.join(""));
}

/** Gives a comparison the verdict of today's rules, since it may have been saved under others. */
export function rejudged(row: Row, comparison: Comparison): Comparison {
  const { ratio, verdict } = comparison;
  const current = ratio && judged(row, pairOf(comparison), ratio, unequalWorkIn(comparison));
  return current && current.verdict !== verdict ? current : comparison;
}

/** Returns the end of a comparison's words, such as ", with 4 messages a commit against 5"; empty for equal work. */
export function unequalWorkIn({ words }: Comparison): string {
  return /, with [\d.,]+ .*/.exec(words)?.[0] ?? "";
}

export function rivalIn(row: Row, pair: Pair): Rival {
  const [one, other] = programsOf(row, pair);
  return pair.baseline ? "baseline" : one?.side === other?.side ? "peer" : "library";
}

export function programsOf(
  { programs }: Pick<RowResult, "programs">,
  { one, other }: Pair,
): readonly (ProgramResult | undefined)[] {
  return [one, other].map((name) => programs.find((program) => program.name === name));
}

function judged(row: Row, pair: Pair, ratio: Ratio, unequalWork: string): Comparison {
  const programs = programsOf(row, pair);
  const [one = 0, other = 0] = programs.map((program) =>
    program?.outcome.kind === "measured" ? typical(program.outcome.samples) : 0,
  );
  const usual = verdictOf(ratio, rivalIn(row, pair));
  const isWithinFloor =
    !["same", "close"].includes(usual) && Math.abs(one - other) < floorOf(programs);
  const verdict = isWithinFloor ? "noisy" : usual;
  const words =
    comparisonInWords(row, programs[1] ?? { title: pair.other }, ratio, verdict) + unequalWork;
  return { ...pair, verdict, ratio, words, ...(isWithinFloor && { isWithinFloor }) };
}

function ratioFor(
  { better }: Row,
  { baseline }: Pair,
  one: readonly number[],
  other: readonly number[],
): Ratio | undefined {
  if (baseline === "saved") return unpairedRatioOf(one, other, better, 99);
  return ratioOf(one, other, better, baseline === "interleaved" ? 99 : 95);
}

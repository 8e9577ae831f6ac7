/**
 * Judges a measured row: gives each program its figure, and each pair its ratio and verdict. A run is judged once, when
 * it has been measured or read from a file, and the reports only show the result.
 *
 * Invariant: the result depends on samples and ids, and never on a saved verdict or sentence.
 */

import { floorOf, programsOf, rivalIn } from "./report/comparisons.ts";
import type { Caveat, Presentation } from "./report/presentation.ts";
import { fixedShareOf, SET_UP } from "./report/set-up.ts";
import { MAX_RELATIVE_SKEW, MAX_SKEW, rowOfMeans, skewOf, UNEVEN } from "./report/uneven.ts";
import { comparisonInWords, differenceInWords, shortTitle } from "./report/words.ts";
import type { Comparison, ProgramResult, RowResult } from "./results.ts";
import { metricOf, type Pair, type Row, roundCounts, SAVED_RUN } from "./row.ts";
import { inverseOf, median, ratioOf, typical, unpairedRatioOf } from "./statistics.ts";
import { verdictOf } from "./verdicts.ts";
import { BYTES, differencesInWork } from "./work.ts";

const MAX_FIXED_SHARE = 0.5;
/** A smaller gain from leaving out the fixed time may be noise in its estimate. */
const CLEAR_GAIN = 1.25;

/** A pair gets no comparison if its metric has no winner, or if a caveat on one of its programs forbids a ratio. */
export function judge(row: Row, pairs: readonly Pair[], rules: Presentation = {}): RowResult {
  const all = pairs.flatMap((pair) => comparisonOf(row, pair) ?? []);
  const programs = row.programs.map((program: ProgramResult): ProgramResult => {
    const { summary: _summary, hasSetUp: _hasSetUp, isUneven: wasUneven, ...measured } = program;
    // Up to 0.18.0, a run did not save the pairs of an uneven median, so its mark cannot be found again.
    const staysUneven = wasUneven && !pairs.some((pair) => rivalOf(row, pair, program));
    return {
      ...measured,
      ...summaryOf(row, program),
      ...((staysUneven || isUneven(row, program, all)) && { isUneven: true }),
      ...(hasSetUp(row, program, all) && { hasSetUp: true }),
    };
  });
  const hasWinner = !rules.metrics?.[metricOf(row)]?.hasNoWinner;
  const comparisons = all.filter(
    (pair) => (hasWinner || pair.baseline) && !reasonForNoRatio(rules, { programs }, pair),
  );
  return { ...row, programs, pairs, comparisons };
}

export function caveatsOf({ caveatOf }: Presentation, program: ProgramResult): readonly Caveat[] {
  return [caveatOf?.(program), program.isUneven && UNEVEN, program.hasSetUp && SET_UP].filter(
    (each) => each !== undefined,
  );
}

/** Returns the caveat, if any, that keeps the figures of a pair from being compared. */
export function reasonForNoRatio(
  rules: Presentation,
  row: Pick<RowResult, "programs">,
  pair: Pair,
): Caveat | undefined {
  return programsOf(row, pair)
    .flatMap((program) => (program ? caveatsOf(rules, program) : []))
    .find(({ hasNoRatio }) => hasNoRatio);
}

function summaryOf(row: Row, program: ProgramResult): Pick<ProgramResult, "summary"> {
  if (program.outcome.kind !== "measured") return {};
  // A baseline from a saved run has had rounds of its own.
  const isSaved = ({ baseline }: ProgramResult): boolean => baseline?.version === SAVED_RUN;
  const programs = isSaved(program) ? [program] : row.programs.filter((each) => !isSaved(each));
  const rounds = Math.min(...roundCounts({ ...row, programs }));
  const { samples } = program.outcome;
  const [shared, min, max] = [samples.slice(0, rounds), Math.min(...samples), Math.max(...samples)];
  return { summary: { mean: typical(shared), median: median(shared), rounds, min, max } };
}

/** Returns undefined if one of the two programs has no samples, or too few for a ratio. */
export function comparisonOf(row: Row, pair: Pair): Comparison | undefined {
  const [one, other] = programsOf(row, pair);
  if (one?.outcome.kind !== "measured" || other?.outcome.kind !== "measured") return undefined;
  const differences = differencesInWork(one.outcome, other.outcome).filter(
    ({ what }) => !(pair.hasOtherEncoding && what === BYTES),
  );
  if (differences.length > 0 && !pair.isSameJob) {
    const words = `not compared with ${shortTitle(other)}: ${differences.map(differenceInWords).join(", ")}`;
    return { ...pair, verdict: "different work", words };
  }
  const [own, others] = [one.outcome.samples, other.outcome.samples];
  const ratioFrom = pair.baseline === "saved" ? unpairedRatioOf : ratioOf;
  const ratio = pair.widened ?? ratioFrom(own, others, row.better, pair.baseline ? 99 : 95);
  if (ratio === undefined) return undefined;
  const usual = verdictOf(ratio, rivalIn(row, pair));
  const isWithinFloor =
    !["same", "close"].includes(usual) &&
    Math.abs(typical(own) - typical(others)) < floorOf([one, other]);
  const verdict = isWithinFloor ? "noisy" : usual;
  // Two implementations differ in their encodings anyway.
  const unequal = differences.filter(
    ({ what, one, other }) => what !== BYTES && one !== undefined && other !== undefined,
  );
  const parts = [comparisonInWords(row, other, ratio, verdict), ...unequal.map(differenceInWords)];
  return {
    ...pair,
    verdict,
    ratio,
    words: parts.join(", with "),
    ...(isWithinFloor && { isWithinFloor }),
    ...(unequal.length > 0 && { unequalWork: unequal.map(({ what }) => what) }),
  };
}

/** Reports whether a median latency is far below its mean, or flatters its program enough to change a verdict. */
function isUneven(row: Row, program: ProgramResult, comparisons: readonly Comparison[]): boolean {
  const isFlattered = (pair: Comparison): boolean =>
    isDecided(pair) &&
    skewOf(program) > MAX_RELATIVE_SKEW * skewOf(rivalOf(row, pair, program)) &&
    comparisonOf(rowOfMeans(row), pair)?.verdict !== pair.verdict;
  return row.unit === "ms" && (skewOf(program) > MAX_SKEW || comparisons.some(isFlattered));
}

/**
 * Reports whether most of a program's time is fixed, or enough to explain a loss. Waits that
 * overlap do not grow either, so a program that waits keeps its wins: without that time, they would
 * only be larger.
 */
function hasSetUp(row: Row, program: ProgramResult, all: readonly Comparison[]): boolean {
  const own = all.filter((pair) => rivalOf(row, pair, program));
  const wins = (pair: Comparison): boolean =>
    pair.verdict === (program.name === pair.one ? "better" : "worse");
  const isExplained = (pair: Comparison): boolean => {
    const rivals = fixedShareOf(rivalOf(row, pair, program));
    const loses = pair.verdict === (program.name === pair.one ? "worse" : "better");
    if (!loses || !pair.ratio || rivals > MAX_FIXED_SHARE) return false;
    const { mean, low, high, rounds } =
      program.name === pair.one ? pair.ratio : inverseOf(pair.ratio);
    const gain = (1 - rivals) / (1 - fixedShareOf(program));
    const without = verdictOf({ mean: gain * mean, low: gain * low, high: gain * high, rounds });
    return without === "better" || (without !== "worse" && gain > CLEAR_GAIN);
  };
  const hasWaited = program.outcome.kind === "measured" && program.outcome.hasWaited;
  if (hasWaited && own.length > 0 && own.every(wins)) return false;
  return fixedShareOf(program) > MAX_FIXED_SHARE || own.some(isExplained);
}

const isDecided = ({ ratio, verdict }: Comparison): boolean =>
  ratio !== undefined && verdict !== "noisy";

/** Returns the other program of a pair; undefined unless `program` is one of the two. */
function rivalOf(row: Row, pair: Pair, program: ProgramResult): ProgramResult | undefined {
  const [one, other] = programsOf(row, pair);
  return program === one ? other : program === other ? one : undefined;
}

/**
 * The result of a suite in words: the sentence that ends a run in the terminal, and opens its page.
 *
 * Invariant: the sentence claims only what the table shows, and names a winner only where the table has one.
 */

import { settingText } from "../parameters.ts";
import type { Comparison, ProgramResult, RowResult } from "../results.ts";
import { programsOf } from "./comparisons.ts";
import type { Findings, Metric } from "./findings.ts";
import {
  comparatives,
  figureOf,
  isClockTitle,
  isSpeed,
  shortTitle,
  shownRatio,
  times,
  withClock,
} from "./words.ts";

/** The most comparisons in the sentence. It refers to the table for the rest. */
const MAX_PAIRS = 3;

/**
 * Returns the suite's own finding. By default, describes the first metric that has a comparison, or
 * else a figure. Metrics that are named after their clocks time the same runs and may disagree, so
 * each of them gets a sentence.
 */
export function resultInWords(findings: Findings): string {
  if (findings.results.runLength === "quick")
    return "A quick run only checks answers, and has no winner.";
  const clocks = findings.metrics.filter(({ title, rows }) =>
    isClockTitle(title, rows[0] as RowResult),
  );
  const sentences = [
    findings.hasFigures &&
      findings.presentation.summaryOf?.(findings.rows, findings.results.machine)?.finding,
    clocks.flatMap((metric) => comparisonsInWords(findings, metric) || []).join(" "),
    ...findings.metrics.map((metric) => comparisonsInWords(findings, metric)),
    ...findings.metrics.map((metric) => !findings.setUp && figuresInWords(findings, metric)),
  ];
  return `${sentences.find(Boolean) ?? ""} ${findings.setUp}`.trim() || "Nothing was measured.";
}

/** The comparisons of two named programs, one for each setting. */
type Tally = { readonly one: string; readonly other: string; readonly comparisons: Comparison[] };

export function talliesOf(findings: Findings, rows: readonly RowResult[]): readonly Tally[] {
  const pairs = new Map<string, Tally>();
  for (const row of rows)
    for (const comparison of row.comparisons) {
      if (!findings.hasLine(comparison)) continue;
      const names = programsOf(row, comparison).map((each) => nameIn(findings, row, each));
      const [[one = "", other = ""], key] = [names, JSON.stringify(names)];
      pairs.getOrInsert(key, { one, other, comparisons: [] }).comparisons.push(comparison);
    }
  return [...pairs.values()];
}

function comparisonsInWords(findings: Findings, { title, rows }: Metric): string {
  const pairs = talliesOf(findings, rows).filter(({ comparisons }) =>
    comparisons.some(({ ratio }) => ratio),
  );
  if (pairs.length === 0) return "";
  const inWords = rows.length === 1 ? verdictInWords : tallyInWords;
  const clauses = pairs.slice(0, MAX_PAIRS).map((tally) => inWords(rows, tally));
  const rest = pairs.length - clauses.length;
  if (rest > 0) clauses.push(`the table has ${rest} more comparison${rest === 1 ? "" : "s"}`);
  const metric = withClock(title, rows[0] as RowResult).replace(/^[A-Z](?=[a-z])/, (letter) =>
    letter.toLowerCase(),
  );
  return `By ${metric}, ${clauses.join("; ")}.`;
}

/**
 * The comma of a title such as "etcd's raft, one core" would split the sentence, so the title is
 * cut short or quoted.
 */
function nameIn(findings: Findings, row: RowResult, program: ProgramResult | undefined): string {
  const name = findings.nameOf(program);
  if (program === undefined || !name.includes(",")) return name;
  const namesakes = row.programs.filter((each) => shortTitle(each) === shortTitle(program));
  return findings.sideBySide || namesakes.length > 1 ? `“${name}”` : shortTitle(program);
}

/** The verbs are in the past tense, which suits both "mine.go" and "goroutines". */
function wordsFor(row: RowResult) {
  const [verb, quantity] = isSpeed(row.unit) ? ["ran", "speed"] : ["came out", "size"];
  return { verb, quantity, ...comparatives(row) };
}

function verdictInWords(rows: readonly RowResult[], { one, other, comparisons }: Tally): string {
  const [row, { verdict, ratio }] = [rows[0] as RowResult, comparisons[0] as Comparison];
  if (verdict === "same") return `there was no difference between ${one} and ${other}`;
  if (verdict === "close") return `${one} and ${other} were close`;
  if (ratio === undefined || (verdict !== "better" && verdict !== "worse"))
    return `the comparison of ${one} with ${other} is undecided`;
  const words = wordsFor(row);
  return `${one} ${words.verb} ${words[verdict]} than ${other}, at ${times(shownRatio(row, ratio).mean)} the ${words.quantity}`;
}

/** For example "A ran faster than B in 2 of 6 settings, and slower in 1". */
function tallyInWords(rows: readonly RowResult[], { one, other, comparisons }: Tally): string {
  const words = wordsFor(rows[0] as RowResult);
  const [first, second] = (["better", "worse"] as const)
    .map((kind) => ({
      word: words[kind],
      count: comparisons.filter(({ verdict }) => verdict === kind).length,
    }))
    .filter(({ count }) => count > 0)
    .sort((a, b) => b.count - a.count);
  const [any, all] =
    rows.length === 2
      ? ["either setting", "both"]
      : [`any of the ${rows.length} settings`, `all ${rows.length}`];
  const compared = comparisons.filter(({ ratio }) => ratio).length;
  const lacking =
    compared < rows.length ? `, and ${rows.length - compared} could not be compared` : "";
  const where = lacking ? `${compared} of ${rows.length} settings${lacking}` : any;
  if (first === undefined) return `there is no winner between ${one} and ${other} in ${where}`;
  const share = first.count === rows.length ? all : `${first.count} of ${rows.length}`;
  const rest = second ? `, and ${second.word} in ${second.count}` : "";
  return `${one} ${words.verb} ${first.word} than ${other} in ${share} settings${rest}${lacking}`;
}

/**
 * States the lowest and the highest figure. Returns nothing for a misleading median, so that the next metric, its mean,
 * is used.
 */
function figuresInWords(findings: Findings, { label, axes, rows }: Metric): string {
  const all = rows.flatMap((row) => row.programs.map((program) => ({ row, program })));
  if (all.some(({ program }) => program.isUneven)) return "";
  const measured = all
    .filter(({ program }) => program.summary)
    .sort((a, b) => Number(a.program.summary?.mean) - Number(b.program.summary?.mean));
  const figures = measured.map(({ row, program }) => figureOf(row, program));
  // Figures from different settings do not compare programs, and names beside them would suggest that they do.
  const hasOneSetting = new Set(measured.map(({ row }) => row)).size === 1;
  const texts = measured.map(({ row, program }, i) => {
    const where = [
      hasOneSetting && findings.nameOf(program),
      settingText(row.parameters, axes),
    ].filter(Boolean);
    return where.length === 0 ? figures[i] : `${figures[i]} (${where.join(", ")})`;
  });
  if (texts.length === 0) return "";
  if (texts.length === 1) return `${label} was ${texts[0]}.`;
  if (figures[0] !== figures.at(-1))
    return `${label} ranged from ${texts[0]} to ${texts.at(-1)}; the run names no winner.`;
  const programs = texts.length === 2 ? "for both programs" : "for every program";
  return `${label} was ${figures[0]} ${hasOneSetting ? programs : "throughout"}.`;
}

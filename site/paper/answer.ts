/**
 * The answer to the paper's question, in plain sentences. The paper, the terminal and the README all use them.
 *
 * Invariant: each claim follows from an answer of the run. Without that answer, the sentence is empty or says why.
 */

import type { Answer, AnsweredRow, AnsweredSuite } from "../../src/measure/results.ts";
import { inverseOf, type Ratio } from "../../src/measure/statistics.ts";
import { answerBetween, rowIn } from "../../src/measure/text/answers.ts";
import { figure, percent, SMALL_DIFFERENCE } from "../../src/measure/text/words.ts";

type Suites = readonly AnsweredSuite[];

/** An answer that has a winner, or that shows there is none. */
type Decided = Answer & { readonly ratio: Ratio };

export const SMALL_RAFT = "small-raft/commit-throughput";

/** Returns the answer about two subjects of `suite/row`, as seen from the first, if it is decided. */
export function decided(
  suites: Suites,
  id: string,
  one: string,
  other: string,
): Decided | undefined {
  const row = rowIn(suites, id);
  const answer = row && answerBetween(row, one, other);
  return answer?.ratio === undefined || answer.verdict === "noisy"
    ? undefined
    : (answer as Decided);
}

/** For example "8.2 times as fast as", "6 % slower than" or "as fast as". */
export function relation({ verdict, ratio }: Decided): string {
  if (verdict === "same") return "as fast as";
  const isFaster = verdict === "better";
  const { mean } = isFaster ? ratio : inverseOf(ratio);
  if (mean < SMALL_DIFFERENCE) return `${percent(mean)} % ${isFaster ? "faster" : "slower"} than`;
  return `${rounded(mean)} times as ${isFaster ? "fast" : "slow"} as`;
}

/** Two significant digits are enough for prose. */
function rounded(ratio: number): string {
  return ratio < 2 ? ratio.toFixed(1) : figure(ratio);
}

export function languagesInWords(suites: Suites): string {
  const answer = decided(suites, SMALL_RAFT, "go", "python");
  if (answer !== undefined)
    return `On one core, a small Raft in Go is ${relation(answer)} the same Raft in Python.`;
  const row = rowIn(suites, SMALL_RAFT);
  if (row === undefined || row.answers.length === 0) return "";
  const isMissing = row.subjects.some(({ outcome }) => outcome.kind === "not installed");
  return isMissing
    ? "Go and Python are compared only if both are installed."
    : "This run does not decide between Go and Python.";
}

/** The relation of two subjects, or the interval that it lies in if it is undecided; empty if they have no ratio. */
function relationIn(suites: Suites, id: string, one: string, other: string): string {
  const answer = decided(suites, id, one, other);
  if (answer !== undefined) return relation(answer);
  const row = rowIn(suites, id);
  const ratio = row && answerBetween(row, one, other)?.ratio;
  return ratio ? `between ${figure(ratio.low)} and ${figure(ratio.high)} times as fast as` : "";
}

export function idiomsInWords(suites: Suites): string {
  const how = relationIn(suites, SMALL_RAFT, "csp", "threads");
  if (how === "") return "";
  const cause = {
    runtime: " So the runtime makes the difference, not the idiom.",
    idiom: " So the idiom makes most of the difference.",
    unknown: "",
  };
  return `With the small Raft in TypeScript, goroutines are ${how} threads.${cause[causeOf(suites)]}`;
}

/** Returns what explains more than half of the difference between Go and Python, at both ends of the idiom's interval. */
export function causeOf(suites: Suites): "runtime" | "idiom" | "unknown" {
  const row = rowIn(suites, SMALL_RAFT);
  const idiom = row && answerBetween(row, "csp", "threads")?.ratio;
  const language = decided(suites, SMALL_RAFT, "go", "python");
  if (idiom === undefined || language === undefined || language.verdict === "same")
    return "unknown";
  const parts = [idiom.low, idiom.high].map((end) => Math.log(end) / Math.log(language.ratio.mean));
  if (parts.every((part) => part < 0.5)) return "runtime";
  return parts.every((part) => part > 0.5) ? "idiom" : "unknown";
}

export function coresInWords(suites: Suites): string {
  const programs = [
    ["go", "Go"],
    ["python", "Python with its GIL"],
    ["free-python", "Python without it"],
    ["workers", "TypeScript's workers"],
  ] as const;
  const gains = programs.flatMap(([name, title]) => {
    const row = rowIn(suites, "cores/computation");
    const ratio = row && answerBetween(row, `${name}-2`, name)?.ratio;
    return ratio === undefined ? [] : `${rounded(ratio.mean)} in ${title}`;
  });
  return gains.length === 0
    ? ""
    : `A second core multiplies the speed of a computation by ${listed(gains)}.`;
}

export function listed(parts: readonly string[]): string {
  return new Intl.ListFormat("en-GB").format(parts);
}

/** A point of a curve: the speed of goroutines relative to threads, at one number of clients or nodes. */
export interface Point {
  readonly at: number;
  readonly ratio: Ratio;
}

/** Returns the points of the full Rafts, in memory and on one event loop, in the order of their axis. */
export function curveOf(suites: Suites, axis: "clients" | "nodes"): readonly Point[] {
  const rows = suites.find(({ name }) => name === "raft")?.rows ?? [];
  const pointOf = (row: AnsweredRow): [number, Point][] => {
    const ratio = answerBetween(row, "csp-event-loop", "threads-event-loop")?.ratio;
    if (ratio === undefined || row.scale?.series !== `Commits by ${axis}`) return [];
    return [[row.scale.at, { at: row.scale.at, ratio }]];
  };
  return [...new Map(rows.flatMap(pointOf)).values()].sort((a, b) => a.at - b.at);
}

/** The full Rafts under their usual load, and at the other end of the curve. */
export function twinsInBrief(suites: Suites): string {
  const how = relationIn(suites, "raft/commit-throughput", "csp-event-loop", "threads-event-loop");
  if (how === "") return "";
  const found = `In the full Raft with 256 clients, goroutines are ${how} threads`;
  const points = curveOf(suites, "clients");
  if (points.length < 2) return `${found}.`;
  const means = points.map(({ ratio }) => ratio.mean);
  const [first, last] = [points[0], points.at(-1)].map((point) => point?.at.toLocaleString("en"));
  return `${found}. From ${first} to ${last} clients, the ratio is ${figure(Math.min(...means))} to ${figure(Math.max(...means))}.`;
}

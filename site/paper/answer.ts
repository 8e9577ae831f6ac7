/**
 * The answer to the paper's question, in plain sentences. The paper, the terminal and the README all use them.
 *
 * Invariant: each claim follows from an answer of the run. Without that answer, the sentence is empty or says why.
 */

import type { Answer, AnsweredRow, AnsweredSuite, Run } from "../../src/measure/results.ts";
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
export function rounded(ratio: number): string {
  return ratio < 2 ? ratio.toFixed(1) : figure(ratio);
}

/** A speed relative to another, for example "93 %". */
export function share({ mean }: Ratio): string {
  return `${Math.round(100 * mean)} %`;
}

/** Returns the paired ratio of two subjects of `suite/row`, as seen from the first. */
export function ratioIn(suites: Suites, id: string, one: string, other: string): Ratio | undefined {
  const row = rowIn(suites, id);
  return row && answerBetween(row, one, other)?.ratio;
}

/** The small Raft's subjects: in each language, the one with channels and the one with a lock. */
export const LANGUAGES = [
  { language: "Go", channels: "go", lock: "go-mutex" },
  { language: "TypeScript", channels: "csp", lock: "threads" },
  { language: "Python", channels: "python-queue", lock: "python" },
] as const;

export function languagesInWords({ suites, machine }: Run): string {
  const answer = decided(suites, SMALL_RAFT, "go", "python");
  const where = machine.canPin ? "On one core" : "Without pinning, which slows Python";
  if (answer !== undefined)
    return `${where}, a small Raft in Go with channels is ${relation(answer)} in Python with a lock.`;
  const row = rowIn(suites, SMALL_RAFT);
  if (row === undefined || row.answers.length === 0) return "";
  const isMissing = row.subjects.some(({ outcome }) => outcome.kind === "not installed");
  return isMissing
    ? "Go and Python are compared only if both are installed."
    : "This run does not decide between Go and Python.";
}

/** The speed with channels relative to that with a lock, in each language that has both figures. */
function idiomRatios(suites: Suites): readonly { language: string; ratio: Ratio }[] {
  return LANGUAGES.flatMap(({ language, channels, lock }) => {
    const ratio = ratioIn(suites, SMALL_RAFT, channels, lock);
    return ratio === undefined ? [] : { language, ratio };
  });
}

export function idiomsInWords({ suites }: Run): string {
  const shares = idiomRatios(suites).map(
    ({ language, ratio }, i) =>
      `${share(ratio)}${i === 0 ? " of a lock's speed" : ""} in ${language}`,
  );
  if (shares.length === 0) return "";
  const start = {
    runtime: "That comes from the runtime, not the idiom: channels",
    idiom: "The idiom makes most of the difference: channels",
    unknown: "Channels",
  };
  return `${start[causeOf(suites)]} reach ${listed(shares)}.`;
}

/** Returns what explains more than half of the difference between Go and Python, in both and at both ends of their intervals. */
export function causeOf(suites: Suites): "runtime" | "idiom" | "unknown" {
  const idioms = idiomRatios(suites).filter(({ language }) => language !== "TypeScript");
  const lead = decided(suites, SMALL_RAFT, "go", "python");
  if (idioms.length < 2 || lead === undefined || lead.verdict === "same") return "unknown";
  const parts = idioms
    .flatMap(({ ratio }) => [ratio.low, ratio.high])
    .map((end) => Math.log(end) / Math.log(lead.ratio.mean));
  if (parts.every((part) => part < 0.5)) return "runtime";
  return parts.every((part) => part > 0.5) ? "idiom" : "unknown";
}

/** The caveat that belongs beside any ratio of the idioms. */
export const TUNING =
  "A little tuning moves such a figure by 10 to 15 points, so one that close to 100 % has no winner.";

export function coresInWords({ suites }: Run): string {
  const programs = [
    ["go", "Go"],
    ["workers", "TypeScript's workers"],
    ["python", "Python with the GIL"],
    ["free-python", "Python without the GIL"],
  ] as const;
  const gains = programs.flatMap(([name, title]) => {
    const ratio = ratioIn(suites, "cores/computation", `${name}-2`, name);
    return ratio === undefined ? [] : `${title} ${rounded(ratio.mean)}×`;
  });
  return gains.length === 0 ? "" : `Speed-up on two cores: ${gains.join(", ")}.`;
}

function listed(parts: readonly string[]): string {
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

/** The full Rafts under their usual load, and at the ends of the curve. */
export function twinsInBrief({ suites }: Run): string {
  const ratio = ratioIn(suites, "raft/commit-throughput", "csp-event-loop", "threads-event-loop");
  if (ratio === undefined) return "";
  const found = `In the full Raft, goroutines reach ${share(ratio)} of the threads' speed with 256 clients`;
  const points = curveOf(suites, "clients");
  const ends = points
    .filter(({ at }, i) => at !== 256 && (i === 0 || i === points.length - 1))
    .map((point) => `${share(point.ratio)} with ${point.at.toLocaleString("en")}`);
  return `${listed([found, ...ends])}.`;
}

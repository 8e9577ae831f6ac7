/**
 * The answer to the paper's question, in plain sentences. The paper, the terminal and the README all use them.
 *
 * Invariant: each claim follows from an answer of the run. Without that answer, the sentence is empty or says why.
 */

import { answerBetween, rowIn } from "../../src/measure/report/answers.ts";
import type { Answer, RowResult, Run, SuiteResult } from "../../src/measure/results.ts";
import type { Ratio } from "../../src/measure/statistics.ts";
import { type Case, type Phrasing, relation, speedsInWords } from "./phrasing.ts";

type Suites = readonly SuiteResult[];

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

export function languagesInWords({ suites, machine }: Run, phrasing: Phrasing): string {
  const answer = decided(suites, SMALL_RAFT, "go", "python");
  if (answer === undefined) {
    const isUndecided = ratioIn(suites, SMALL_RAFT, "go", "python") !== undefined;
    return isUndecided ? "This run does not decide between Go and Python." : "";
  }
  const where = machine.canPin ? "On one core" : "Without pinning, which slows Python";
  return `${where}, a small Raft in Go with channels ${phrasing.verbs.singular} ${relation(answer.ratio, phrasing)} one in Python with a lock (16 clients).`;
}

/** The speed with channels relative to that with a lock, in each language that has both figures. */
function idiomRatios(suites: Suites): readonly { language: string; ratio: Ratio }[] {
  return LANGUAGES.flatMap(({ language, channels, lock }) => {
    const ratio = ratioIn(suites, SMALL_RAFT, channels, lock);
    return ratio === undefined ? [] : { language, ratio };
  });
}

const CAUSES = {
  runtime: "That comes from the runtime, not the idiom",
  idiom: "The idiom makes most of the difference",
} as const;

/** Names what makes Go differ from Python; empty if the run does not tell. */
export function causeInWords({ suites }: Run): string {
  const cause = causeOf(suites);
  return cause === "unknown" ? "" : `${CAUSES[cause]}.`;
}

/** The cause, and the effect of the idiom in all languages together. */
export function idiomsInWords({ suites }: Run, phrasing: Phrasing): string {
  const idioms = idiomRatios(suites);
  if (idioms.length === 0) return "";
  const cases = idioms.map(({ language, ratio }) => ({ where: `in ${language}`, ratio }));
  const cause = causeOf(suites);
  const start = cause === "unknown" ? "With" : `${CAUSES[cause]}: with`;
  return `${start} 16 clients, ${speedsInWords(["channels", "plural"], "a lock", cases, phrasing)}`;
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

/** The programs that get a second core: their subject with one, and their title. */
const ON_TWO_CORES = [
  ["go", "Go"],
  ["workers", "TypeScript"],
  ["free-python", "free-threaded Python"],
  ["python", "Python with the GIL"],
] as const;

/** Returns the gains from a second core in `suite/row`, as the end of a sentence; empty if it has none. */
export function gainsIn(suites: Suites, id: string, phrasing: Phrasing): string {
  const gains = ON_TWO_CORES.flatMap(([name, title]) => {
    const ratio = ratioIn(suites, id, `${name}-2`, name);
    return ratio === undefined ? [] : { where: `in ${title}`, ratio };
  });
  return speedsInWords(["two cores", "plural"], "one", gains, phrasing);
}

export function coresInWords({ suites }: Pick<Run, "suites">, phrasing: Phrasing): string {
  const gains = gainsIn(suites, "cores/computation", phrasing);
  return gains && `Counting primes, ${gains}`;
}

/** A point of a curve: the speed of goroutines relative to threads, at one number of clients or nodes. */
export interface Point {
  readonly at: number;
  readonly ratio: Ratio;
}

/** Returns the points of the full Rafts, in memory and on one event loop, in the order of their axis. */
export function curveOf(suites: Suites, axis: "clients" | "nodes"): readonly Point[] {
  const rows = suites.find(({ name }) => name === "raft")?.rows ?? [];
  const pointOf = (row: RowResult): [number, Point][] => {
    const ratio = answerBetween(row, "csp-event-loop", "threads-event-loop")?.ratio;
    if (ratio === undefined || row.scale?.series !== `Commits by ${axis}`) return [];
    return [[row.scale.at, { at: row.scale.at, ratio }]];
  };
  return [...new Map(rows.flatMap(pointOf)).values()].sort((a, b) => a.at - b.at);
}

/** The full Rafts under their usual load, and at the ends of the curve. */
export function twinsInBrief({ suites }: Run, opening: string, phrasing: Phrasing): string {
  const ratio = ratioIn(suites, "raft/commit-throughput", "csp-event-loop", "threads-event-loop");
  if (ratio === undefined) return "";
  const points = curveOf(suites, "clients");
  const ends = points
    .filter(({ at }, i) => at !== 256 && (i === 0 || i === points.length - 1))
    .map((point) => caseOf(point, "client"));
  const cases = [caseOf({ at: 256, ratio }, "client"), ...ends];
  return `${opening}, ${speedsInWords(["the goroutine Raft", "singular"], "the thread-style Raft", cases, phrasing)}`;
}

export function caseOf({ at, ratio }: Point, noun: string): Case {
  return { where: `with ${at.toLocaleString("en")} ${noun}${at === 1 ? "" : "s"}`, ratio };
}

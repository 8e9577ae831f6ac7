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

/** For example "8 to 9 times as fast as", "6 % slower than" or "as fast as". */
export function relation({ verdict, ratio }: Decided): string {
  if (verdict === "same") return "as fast as";
  const isFaster = verdict === "better";
  const lead = isFaster ? ratio : inverseOf(ratio);
  if (lead.mean < SMALL_DIFFERENCE)
    return `${percent(lead.mean)} % ${isFaster ? "faster" : "slower"} than`;
  return `${roughly(lead)} times as ${isFaster ? "fast" : "slow"} as`;
}

/** A ratio for prose. From 3 to 10 its first decimal differs between runs, so it becomes the whole numbers around them. */
export function roughly({ mean, runs = [mean] }: Ratio): string {
  if (mean < 3 || mean >= 10) return rounded(mean);
  const tenths = runs.map((run) => Number(run.toFixed(1)));
  const ends = [Math.floor(Math.min(...tenths)), Math.ceil(Math.max(...tenths))];
  return [...new Set(ends)].join(" to ");
}

function rounded(ratio: number): string {
  return ratio < 2 ? ratio.toFixed(1) : figure(ratio);
}

/** The least and the greatest ratio of the runs behind `ratios`, for example "82 to 85". */
function rangeOf(ratios: readonly Ratio[], shown: (ratio: number) => string): string {
  const all = ratios.flatMap(({ mean, runs = [mean] }) => runs);
  return [...new Set([Math.min(...all), Math.max(...all)].map(shown))].join(" to ");
}

/** Speeds relative to others, for example "93 %", or "91 to 94 %" for several runs. */
export function share(...ratios: readonly Ratio[]): string {
  return `${rangeOf(ratios, (ratio) => (100 * ratio).toFixed(0))} %`;
}

/** For example " (4.8 to 5.4 in 3 runs)"; empty for a single run. */
function inRuns(ratio: Ratio): string {
  if (ratio.runs === undefined) return "";
  const range = rangeOf([ratio], (each) => each.toFixed(each < SMALL_DIFFERENCE ? 2 : 1));
  return ` (${range} in ${ratio.runs.length} runs)`;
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
  if (answer === undefined) {
    const isUndecided = ratioIn(suites, SMALL_RAFT, "go", "python") !== undefined;
    return isUndecided ? "This run does not decide between Go and Python." : "";
  }
  const where = machine.canPin ? "On one core" : "Without pinning, which slows Python";
  const runs = inRuns(answer.verdict === "worse" ? inverseOf(answer.ratio) : answer.ratio);
  return `${where}, a small Raft in Go with channels is ${relation(answer)} in Python with a lock${runs}.`;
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
export function idiomsInWords({ suites }: Run): string {
  const idioms = idiomRatios(suites);
  if (idioms.length === 0) return "";
  const languages = listed(idioms.map(({ language }) => language));
  const effect = `${share(...idioms.map(({ ratio }) => ratio))} of a lock's speed`;
  const cause = causeOf(suites);
  const start = cause === "unknown" ? "Within" : `${CAUSES[cause]}: within`;
  return `${start} ${languages}, channels reach ${effect}.`;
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
  ["workers", "TypeScript's workers"],
  ["free-python", "Python without the GIL"],
  ["python", "Python with the GIL"],
] as const;

/** Returns the gains from a second core in `suite/row`, for example "1.8 in Go"; empty if it has none. */
export function gainsIn(suites: Suites, id: string): string {
  const gains = ON_TWO_CORES.flatMap(([name, title]) => {
    const ratio = ratioIn(suites, id, `${name}-2`, name);
    return ratio === undefined ? [] : `${rangeOf([ratio], rounded)} in ${title}`;
  });
  return listed(gains);
}

export function coresInWords({ suites }: Pick<Run, "suites">): string {
  const gains = gainsIn(suites, "cores/computation");
  return gains && `On two cores, counting primes gains a factor of ${gains}.`;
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

/** The full Rafts under their usual load, and at the ends of the curve. */
export function twinsInBrief({ suites }: Run): string {
  const ratio = ratioIn(suites, "raft/commit-throughput", "csp-event-loop", "threads-event-loop");
  if (ratio === undefined) return "";
  const found = `In the full Raft, goroutines and threads are both TypeScript on one event loop. Goroutines reach ${share(ratio)} of the threads' speed with 256 clients`;
  const points = curveOf(suites, "clients");
  const ends = points
    .filter(({ at }, i) => at !== 256 && (i === 0 || i === points.length - 1))
    .map((point) => `${share(point.ratio)} with ${point.at.toLocaleString("en")}`);
  return `${listed([found, ...ends])}.`;
}

/**
 * The sentences of the summary that `npm start` prints. They are built from comparisons. A comparison is the result of
 * comparing two programs in a row: their ratio and a verdict.
 *
 * Invariant: each claim follows from a comparison of the run. Without that comparison, the sentence is empty or says why.
 */

import { listed, times } from "../../../src/tools/benchmark/report/words.ts";
import type { Run, SuiteResult } from "../../../src/tools/benchmark/results.ts";
import type { Ratio } from "../../../src/tools/benchmark/statistics.ts";
import { verdictOf } from "../../../src/tools/benchmark/verdicts.ts";
import { LANGUAGES as BY_OPTION } from "../../suites/small-raft/rows.ts";
import { comparisonBetween, rowIn, rowsOfSuite } from "../figures/lookup.ts";

type Suites = readonly SuiteResult[];

/** Returns the words between the verb and the other program. */
function relation(ratio: Ratio): string {
  return `${times(ratio.mean)} the speed of`;
}

/** A ratio, and a phrase such as "in Go" that says where it was measured. */
interface Case {
  readonly where: string;
  readonly ratio: Ratio;
}

/**
 * For example "channels run at 0.80x the speed of a lock in Go, 0.90x in TypeScript and 0.95x in Python (undecided)."
 * Empty if there are no cases.
 */
function speedsInWords(subject: string, other: string, cases: readonly Case[]): string {
  const speeds = cases.map(({ ratio, where }, i) => {
    const speed = i === 0 ? `${relation(ratio)} ${other}` : times(ratio.mean);
    return `${speed} ${where}${verdictOf(ratio) === "noisy" ? " (undecided)" : ""}`;
  });
  return speeds.length === 0 ? "" : `${subject} at ${listed(speeds)}.`;
}

export const SMALL_RAFT = "small-raft/commit-throughput";

/** Like `ratioIn`, but only if the comparison has a winner or shows that there is none. */
function decided(suites: Suites, id: string, one: string, other: string) {
  const { ratio, verdict } = comparisonBetween(rowIn(suites, id), one, other) ?? {};
  return ratio === undefined || verdict === "noisy" ? undefined : { ratio, verdict };
}

/** Returns the paired ratio of two programs of `suite/row`, as seen from the first. */
export function ratioIn(suites: Suites, id: string, one: string, other: string): Ratio | undefined {
  return comparisonBetween(rowIn(suites, id), one, other)?.ratio;
}

/** The small Raft's programs: in each language, the one with channels and the one with a lock. */
export const LANGUAGES = Object.values(BY_OPTION);

export function languagesInWords({ suites, machine }: Run): string {
  const comparison = decided(suites, SMALL_RAFT, "go", "python");
  if (comparison === undefined) {
    const isUndecided = ratioIn(suites, SMALL_RAFT, "go", "python") !== undefined;
    return isUndecided ? "This run does not decide between Go and Python." : "";
  }
  const where = machine.canPin ? "On one core" : "Without pinning, which slows Python";
  return `${where}, a small Raft in Go with channels runs at ${relation(comparison.ratio)} one in Python with a lock (16 clients).`;
}

/** The speed with channels relative to that with a lock, in each language that has both figures. */
function styleRatios(suites: Suites): readonly { language: string; ratio: Ratio }[] {
  return LANGUAGES.flatMap(({ language, channels, lock }) => {
    const ratio = ratioIn(suites, SMALL_RAFT, channels, lock);
    return ratio === undefined ? [] : { language, ratio };
  });
}

const CAUSES = {
  runtime: "That comes from the runtime, not the style",
  style: "The style makes most of the difference",
} as const;

/** Names what makes Go differ from Python; empty if the run does not tell. */
export function causeInWords({ suites }: Run): string {
  const cause = causeOf(suites);
  return cause === "unknown" ? "" : `${CAUSES[cause]}.`;
}

/** The cause, and the effect of the style in all languages together. */
export function stylesInWords({ suites }: Run): string {
  const styles = styleRatios(suites);
  if (styles.length === 0) return "";
  const cases = styles.map(({ language, ratio }) => ({ where: `in ${language}`, ratio }));
  const cause = causeOf(suites);
  // A cause follows the sentence about the languages, which names the clients.
  const start = cause === "unknown" ? "With 16 clients," : `${CAUSES[cause]}:`;
  return `${start} ${speedsInWords("channels run", "a lock", cases)}`;
}

/**
 * Returns the main reason why Go with channels and Python with a lock differ in speed: the runtime or the style.
 *
 * The style's part is its effect within one language, as a share of the whole difference on a log scale. Suppose that
 * Go is 16 times as fast as Python, and channels are twice as fast as a lock. Then the style explains a quarter. A
 * cause is named only if it explains more than half in both languages, and at both ends of their confidence
 * intervals.
 */
function causeOf(suites: Suites): "runtime" | "style" | "unknown" {
  const styles = styleRatios(suites).filter(({ language }) => language !== "TypeScript");
  const lead = decided(suites, SMALL_RAFT, "go", "python");
  if (styles.length < 2 || lead === undefined || lead.verdict === "close") return "unknown";
  const parts = styles
    .flatMap(({ ratio }) => [ratio.low, ratio.high])
    .map((end) => Math.log(end) / Math.log(lead.ratio.mean));
  if (parts.every((part) => part < 0.5)) return "runtime";
  return parts.every((part) => part > 0.5) ? "style" : "unknown";
}

/** The programs that get a second core: their name with one, and their title. */
const ON_TWO_CORES = [
  ["go", "Go"],
  ["workers", "TypeScript"],
  ["free-python", "free-threaded Python"],
  ["python", "Python with the GIL"],
] as const;

/** States the gains from a second core; empty if the run has none. */
export function coresInWords({ suites }: Pick<Run, "suites">): string {
  const gains = ON_TWO_CORES.flatMap(([name, title]) => {
    const ratio = ratioIn(suites, "cores/computation", `${name}-2`, name);
    return ratio === undefined ? [] : { where: `in ${title}`, ratio };
  });
  const speeds = speedsInWords("two cores run", "one", gains);
  return speeds && `Counting primes, ${speeds}`;
}

/** Compares the two full Rafts at the usual 256 clients, and at the fewest and the most that were measured. */
export function fullRaftsInBrief(run: Run): string {
  const pair = ["csp-event-loop", "threads-event-loop"] as const;
  const ratio = ratioIn(run.suites, "raft/commit-throughput", ...pair);
  if (ratio === undefined) return "";
  const byClients = new Map<number, Ratio>();
  for (const row of rowsOfSuite(run.suites, "raft")) {
    const own = comparisonBetween(row, ...pair)?.ratio;
    if (own && row.scale?.series === "Commits by clients") byClients.set(row.scale.at, own);
  }
  const points = [...byClients].map(([at, ratio]) => ({ at, ratio })).sort((a, b) => a.at - b.at);
  const ends = points
    .filter(({ at }, i) => at !== 256 && (i === 0 || i === points.length - 1))
    .map(caseOf);
  const cases = [caseOf({ at: 256, ratio }), ...ends];
  return `On this machine, ${speedsInWords("the Raft with goroutines runs", "the one with threads", cases)}`;
}

function caseOf({ at, ratio }: { at: number; ratio: Ratio }): Case {
  return { where: `with ${at.toLocaleString("en")} client${at === 1 ? "" : "s"}`, ratio };
}

export function channelsInWords({ suites }: Run): string {
  const rivals = Object.entries({ "go-1": "Go", "ts-chan-unsafe": "ts-chan" });
  const findings = rivals.flatMap(([other, title]) => {
    const comparison = decided(suites, "channels/ping-pong", "ours-async", other);
    return comparison === undefined ? [] : `${relation(comparison.ratio)} ${title}`;
  });
  return findings.length === 0 ? "" : `Async ping-pong runs at ${findings.join(" and ")}.`;
}

/**
 * The side-by-side comparison behind `npm start`: runs the rows of all suites, interleaved, and returns one
 * result set with an answer for each question.
 *
 * Invariants: a result set names the machine, the versions and the rule for its answers; an interrupted run
 * is marked as such and has the results so far; a quick run answers no questions; a question whose subjects
 * did different work has no ratio.
 */

import { answerInWords, differenceInWords } from "../text/words.ts";
import { EVALUATED_AFTER, MAX_ROUNDS, ratioOf, verdictOf } from "./answer.ts";
import { type Progress, type Rounds, runInterleaved } from "./interleaved.ts";
import { commit, machine, packageVersion } from "./machine.ts";
import { noticesOf } from "./noise.ts";
import type { Answer, AnsweredRow, AnsweredSuite, ResultSet, SummedSubject } from "./result-set.ts";
import { median } from "./statistics.ts";
import type { Effort, MeasureRound, Pair, Row, RowPlan, Styles, Subject, Suite } from "./suite.ts";
import { differenceInWork } from "./work.ts";

/** Explains the answers to readers of the results. */
const RULE =
  "The ratio of two programs is the geometric mean of their ratios in each round, with its 95 % confidence " +
  "interval in brackets. A program counts as faster if the whole interval is on its side of 1; there is no " +
  "difference if the whole interval is between 0.9 and 1.1. Undecided questions get more rounds while there is " +
  "time. Programs that did different amounts of work are not compared.";

export interface ComparisonRequest {
  readonly effort: Effort;
  readonly styles: Styles;
  /** The number of rounds; null for as many as the questions need. */
  readonly rounds: number | null;
  /** Names of suites, or `suite/row`; null for all. */
  readonly only: readonly string[] | null;
  /** Names of subjects; null for all. */
  readonly peers: readonly string[] | null;
  readonly signal: AbortSignal;
}

export interface Comparison {
  /** The builds, to run in order before measuring. */
  readonly builds: readonly { readonly title: string; run(): Promise<void> }[];
  measure(onProgress: (progress: Progress) => void): Promise<void>;
  /** The results so far. */
  results(): ResultSet;
}

/** The names that `only` accepts in a run of this effort. A full run accepts all. */
export function namesOf(effort: Effort, suites: readonly Suite[]): readonly string[] {
  return suites.flatMap((suite) => [
    suite.name,
    ...suite.plan(effort, "all").map((row) => `${suite.name}/${row.name}`),
  ]);
}

/** The duration of a brief run, from its start to the end of its measurements, including the builds. */
const BRIEF_MS = 280_000;

const [FEW_ROUNDS, FULL_ROUNDS] = EVALUATED_AFTER;

/** The rounds of a run without an explicit number. */
const ROUNDS: Readonly<Record<Effort, Rounds>> = {
  quick: { shown: 1, first: 1, most: 1 },
  brief: { shown: 1, first: FEW_ROUNDS, most: MAX_ROUNDS },
  full: { shown: FULL_ROUNDS, first: FULL_ROUNDS, most: MAX_ROUNDS },
};

/** Prepares the requested comparison. Run its builds, then `measure`. */
export function comparisonOf(
  request: ComparisonRequest,
  all: readonly Suite[],
  headlinesOf: (suites: readonly AnsweredSuite[]) => readonly string[] = () => [],
): Comparison {
  const startedAt = new Date();
  const startedMs = performance.now();
  const { effort, styles, only, peers, signal } = request;
  const suites = all.filter((suite) => isWanted(suite, only));
  let found: ReadonlyMap<RowPlan, Row> = new Map();
  const plans = new Map(
    suites.map((suite) => [
      suite,
      wantedRows(suite, suite.plan(effort, styles), only).map((row) => withPeers(row, peers)),
    ]),
  );
  return {
    builds: suites.map((suite) => ({ title: suite.title, run: () => suite.prepare() })),
    async measure(onProgress) {
      const measures = new Map<RowPlan, MeasureRound>();
      for (const [suite, rows] of plans) {
        const measure = suite.measure(effort);
        for (const row of rows) measures.set(row, measure);
      }
      const rounds =
        request.rounds === null
          ? ROUNDS[effort]
          : { shown: request.rounds, first: request.rounds, most: request.rounds };
      const deadlineMs = effort === "brief" ? startedMs + BRIEF_MS : Number.POSITIVE_INFINITY;
      const plan = [...measures.keys()];
      const rows = await runInterleaved(
        plan,
        { rounds, deadlineMs, signal, onProgress },
        (row, subjects, stop) => (measures.get(row) as MeasureRound)(row, subjects, stop),
      );
      found = new Map(plan.map((row, i) => [row, rows[i] as Row]));
    },
    results() {
      const answered = suites.map(
        (suite): AnsweredSuite => ({
          name: suite.name,
          title: suite.title,
          rows: (plans.get(suite) ?? []).flatMap((plan) => {
            const row = found.get(plan);
            return row === undefined
              ? []
              : [answeredRow(row, effort === "quick" ? [] : plan.pairs)];
          }),
        }),
      );
      return {
        format: 2,
        effort,
        ended: signal.aborted ? "early" : "complete",
        startedAt: startedAt.toISOString(),
        lastedMs: Date.now() - startedAt.getTime(),
        rule: RULE,
        notices: effort === "quick" ? [] : noticesOf([...found.values()]),
        headlines: headlinesOf(answered),
        machine: machine(),
        commit: commit(),
        versions: Object.assign(
          {
            Node: process.versions.node,
            V8: process.versions.v8,
            "goroutine-kit": packageVersion("goroutine-kit"),
          },
          ...suites.map((suite) => suite.versions()),
        ),
        suites: answered.filter(({ rows }) => rows.length > 0),
      };
    },
  };
}

function isWanted({ name }: Suite, only: ComparisonRequest["only"]): boolean {
  return only?.some((wanted) => wanted === name || wanted.startsWith(`${name}/`)) ?? true;
}

/**
 * The selected rows. A row that would reuse another row's measurements gets its own if the other is not
 * selected.
 */
function wantedRows(
  { name }: Suite,
  plan: readonly RowPlan[],
  only: ComparisonRequest["only"],
): readonly RowPlan[] {
  if (only === null || only.includes(name)) return plan;
  const rows = plan.filter((row) => only.includes(`${name}/${row.name}`));
  return rows.map((row) => {
    const { sameAs, ...own } = row;
    return sameAs !== undefined && rows.includes(sameAs) ? row : own;
  });
}

function withPeers(row: RowPlan, peers: ComparisonRequest["peers"]): RowPlan {
  if (peers === null) return row;
  return { ...row, subjects: row.subjects.filter(({ name }) => peers.includes(name)) };
}

function answeredRow(row: Row, pairs: readonly Pair[]): AnsweredRow {
  const answers = pairs.flatMap((pair) => answerOf(row, pair) ?? []);
  return { ...row, subjects: row.subjects.map(summed), answers };
}

function summed(subject: Subject): SummedSubject {
  if (subject.outcome.kind !== "measured") return subject;
  const { samples } = subject.outcome;
  const summary = {
    median: median(samples),
    min: Math.min(...samples),
    max: Math.max(...samples),
  };
  return { ...subject, summary };
}

/** Returns the answer for a pair; undefined if one of the two has no figures, or too few for a ratio. */
function answerOf(row: Row, pair: Pair): Answer | undefined {
  const [one, other] = [pair.one, pair.other].map((name) =>
    row.subjects.find((subject) => subject.name === name),
  );
  if (one?.outcome.kind !== "measured" || other?.outcome.kind !== "measured") return undefined;
  const difference = differenceInWork(one.outcome, other.outcome);
  if (difference !== null) {
    return { ...pair, verdict: "different work", words: differenceInWords(difference, other) };
  }
  const ratio = ratioOf(one.outcome.samples, other.outcome.samples, row.better);
  if (ratio === undefined) return undefined;
  const verdict = verdictOf(ratio);
  return { ...pair, verdict, ratio, words: answerInWords(row, other, verdict, ratio) };
}

/**
 * A run of suites, behind `goroutine-kit compare`, `npm start` and `npm run bench:...`. It finishes one row after
 * another, so each can be shown at once, and returns one result set.
 *
 * Invariants:
 * - A run always has a result set. Every requested subject is in it, with a figure or the reason why it has none.
 * - A quick run answers no questions.
 */

import { EVALUATED_AFTER, MAX_ROUNDS } from "./answer.ts";
import { Budget } from "./budget.ts";
import { commit, machine, packageVersion } from "./machine.ts";
import { noticesOf } from "./noise.ts";
import type { AnsweredRow, AnsweredSuite, ResultSet } from "./results.ts";
import { measureRow, type Outcomes, type Rounds } from "./rounds.ts";
import type { Cost, Effort, MeasureRound, RowPlan, Styles, Suite } from "./suite.ts";
import { answeredRow } from "./text/answers.ts";

/** Explains the answers to readers of the results. */
const RULE =
  "The ratio of two programs is the geometric mean of their ratios in each round, with its 95 % confidence " +
  "interval in brackets. A program counts as faster if the whole interval is on its side of 1; there is no " +
  "difference if the whole interval is between 0.9 and 1.1. Undecided questions get more rounds while there is " +
  "time. Programs that did different amounts of work are not compared; two implementations of Raft are, with " +
  "their message counts beside the ratio.";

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
  /** The time that a brief run plans for. Default: no limit. */
  readonly budgetMs?: number;
  /** The time at which the run is stopped, even within the first rounds of a row. Default: never. */
  readonly limitMs?: number | undefined;
  readonly headlinesOf?: (suites: readonly AnsweredSuite[]) => readonly string[];
}

/** The observer of a run. */
export interface Listener {
  /** Called before a suite is built. */
  suite?(suite: Suite): void;
  round?(progress: Progress): void;
  /** Called once a row has all its rounds. */
  row?(row: AnsweredRow): void;
}

export interface Progress {
  readonly title: string;
  readonly round: number;
  /** The number of the row, from 1, and of all rows. */
  readonly row: number;
  readonly rows: number;
}

/** The names that `only` accepts in a run of this effort. A full run accepts all. */
export function namesOf(effort: Effort, suites: readonly Suite[]): readonly string[] {
  return suites.flatMap((suite) => [
    suite.name,
    ...suite.plan(effort, "all").map((row) => `${suite.name}/${row.name}`),
  ]);
}

const [FEW_ROUNDS, FULL_ROUNDS] = EVALUATED_AFTER;

/** The rounds of a run without an explicit number. */
const ROUNDS: Readonly<Record<Effort, Rounds>> = {
  quick: { first: 1, most: 1 },
  brief: { first: FEW_ROUNDS, most: MAX_ROUNDS },
  full: { first: FULL_ROUNDS, most: MAX_ROUNDS },
};

/** The cost of a row that a brief run measures only on request. */
const UNPLANNED: Cost = { roundMs: 5_000, weight: 1 };

/** The requested rows of each suite that has any. */
type Plan = readonly { readonly suite: Suite; readonly rows: readonly RowPlan[] }[];

/** Builds and measures. `clock` is in milliseconds, and monotonic. */
export async function runComparison(
  request: ComparisonRequest,
  all: readonly Suite[],
  listener: Listener = {},
  clock: () => number = () => performance.now(),
): Promise<ResultSet> {
  const startedAt = new Date();
  const { effort, rounds, limitMs } = request;
  const plan = all
    .map((suite) => ({ suite, rows: wantedRows(suite, request) }))
    .filter(({ rows }) => rows.length > 0);
  const limit = limitMs === undefined ? new AbortController().signal : AbortSignal.timeout(limitMs);
  const signal = AbortSignal.any([request.signal, limit]);
  const suites = await measureAll(plan, { ...request, signal }, listener, clock);
  const notices = [
    ...(limit.aborted
      ? ["The machine was too slow to finish in time. With --rounds 3, a run has no time limit."]
      : []),
    ...(rounds !== null && rounds < FEW_ROUNDS
      ? [`The figures have fewer than ${FEW_ROUNDS} rounds. Do not quote them.`]
      : []),
    ...noticesOf(suites.flatMap(({ rows }) => rows)),
  ];
  const { node, v8 } = process.versions;
  return {
    format: 2,
    effort,
    ended: signal.aborted ? "early" : "complete",
    startedAt: startedAt.toISOString(),
    lastedMs: Date.now() - startedAt.getTime(),
    rule: RULE,
    notices: effort === "quick" ? [] : notices,
    headlines: request.headlinesOf?.(suites) ?? [],
    machine: machine(),
    commit: commit(),
    versions: Object.assign(
      { Node: node, V8: v8, "goroutine-kit": packageVersion("goroutine-kit") },
      ...plan.map(({ suite }) => suite.versions()),
    ),
    suites,
  };
}

async function measureAll(
  plan: Plan,
  request: ComparisonRequest,
  listener: Listener,
  clock: () => number,
): Promise<readonly AnsweredSuite[]> {
  const { effort, signal, budgetMs } = request;
  const startedMs = clock();
  const rounds =
    request.rounds === null ? ROUNDS[effort] : { first: request.rounds, most: request.rounds };
  const order = plan.flatMap(({ rows }) => rows);
  const costs = plan.flatMap(({ suite, rows }) =>
    rows.map(({ name }) => suite.brief[name] ?? UNPLANNED),
  );
  const budget = effort === "brief" && budgetMs !== undefined ? new Budget(budgetMs, costs) : null;
  const outcomesOf = (row: RowPlan, measure: MeasureRound): Promise<Outcomes> => {
    const index = order.indexOf(row);
    const spareMs = (tookMs: number): number =>
      budget?.spareMs(index, tookMs, clock() - startedMs) ?? Number.POSITIVE_INFINITY;
    const onRound = (round: number): void =>
      listener.round?.({ title: row.title, round, row: index + 1, rows: order.length });
    return measureRow(row, { rounds, spareMs, signal, onRound, clock }, measure);
  };
  const suites: AnsweredSuite[] = [];
  for (const { suite, rows } of plan) {
    if (!signal.aborted) listener.suite?.(suite);
    const measure = await prepared(suite, rows, request);
    const found = new Map<string, Outcomes>();
    const answered: AnsweredRow[] = [];
    for (const row of rows) {
      const reused = row.sameAs && found.get(row.sameAs.name);
      const outcomes = reused ?? (await outcomesOf(row, measure));
      found.set(row.name, outcomes);
      const result = rowWith(row, outcomes, effort);
      answered.push(result);
      if (reused === undefined) listener.row?.(result);
    }
    const { name, title, setting } = suite;
    suites.push({ name, title, ...(setting === undefined ? {} : { setting }), rows: answered });
  }
  return suites;
}

/** Builds a suite and returns its measurement, which fails with the error of the build if there is one. */
async function prepared(
  suite: Suite,
  rows: readonly RowPlan[],
  { effort, signal }: ComparisonRequest,
): Promise<MeasureRound> {
  try {
    signal.throwIfAborted();
    await suite.prepare(rows, signal);
    return suite.measure(effort);
  } catch (error) {
    return () => Promise.reject(error);
  }
}

function wantedRows(
  suite: Suite,
  { effort, styles, only, peers }: ComparisonRequest,
): readonly RowPlan[] {
  const isWhole = only?.includes(suite.name) ?? true;
  const isWanted = ({ name }: RowPlan): boolean =>
    (isWhole && (effort !== "brief" || name in suite.brief)) ||
    only?.includes(`${suite.name}/${name}`) === true;
  return suite
    .plan(effort, styles)
    .filter(isWanted)
    .map((row) => ({
      ...row,
      subjects: row.subjects.filter(({ name }) => peers?.includes(name) ?? true),
    }));
}

function rowWith(plan: RowPlan, outcomes: Outcomes, effort: Effort): AnsweredRow {
  const { pairs, sameAs: _, ...row } = plan;
  const subjects = row.subjects.map((subject) => ({
    ...subject,
    outcome: outcomes.get(subject.name) ?? ({ kind: "not reached" } as const),
  }));
  return answeredRow({ ...row, subjects }, effort === "quick" ? [] : pairs);
}

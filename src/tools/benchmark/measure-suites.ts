/**
 * Runs benchmark suites and collects their results, for `goroutine-kit compare`, `npm start` and `npm run bench`. It
 * measures one row after another, so that each can be shown as soon as it is done. row.ts defines rows and programs,
 * and rounds.ts defines rounds.
 *
 * Invariants:
 * - A run always has a result set. Every requested program is in it, with a figure or the reason why it has none.
 * - A quick run only checks that the programs are correct, and compares none of them.
 */

import { judge } from "./judge.ts";
import { LANES } from "./processes/cores.ts";
import { speedVariables } from "./processes/environment.ts";
import { runningMs, runningTimeout, withoutPause } from "./processes/pauses.ts";
import { machineNotices, printingNotices } from "./report/notices.ts";
import {
  type Machine,
  packageVersion,
  type ResultSet,
  type RowResult,
  type Run,
  type SuiteResult,
  sources,
  machine as thisMachine,
} from "./results.ts";
import { joined, MIN_ROUNDS, measureRow, type Outcomes, type Rounds, shareMs } from "./rounds.ts";
import {
  type Cost,
  type MeasureRound,
  type Outcome,
  plainName,
  type Row,
  type RowPlan,
  type RunLength,
  roundCounts,
} from "./row.ts";
import type { Suite } from "./suite.ts";
import { ruleOf } from "./verdicts.ts";

export interface SuitesRequest {
  readonly runLength: RunLength;
  /** Set to give a brief run the rounds of a full one. */
  readonly isThorough?: boolean;
  /** The number of rounds; null for as many as there is time for. */
  readonly rounds: number | null;
  readonly signal: AbortSignal;
  /** The time that a brief run plans for. Without one, every row gets many rounds. */
  readonly budgetMs?: number;
  /**
   * The rounds that each pass over the rows adds. The first pass measures every row in full. Each later one divides the
   * rest of the budget among the rows that are still undecided. By default, there is one pass.
   */
  readonly passes?: readonly number[];
  /** The time at which the run is stopped, even within the first rounds of a row. Default: never. */
  readonly limitMs?: number | undefined;
  /** The number of rounds that may run at once. Default: one on each core, up to four. */
  readonly lanes?: number;
  /** Default: this one. */
  readonly machine?: Machine;
  /** The command line, for the results. */
  readonly command?: string | undefined;
  /** The commit or file of `--against`. */
  readonly baseline?: string | undefined;
  readonly headlinesOf?: (run: Run) => readonly string[];
}

/** The observer of a run. */
export interface Listener {
  /** Called before a suite is built. */
  suite?(suite: Suite): void;
  round?(progress: Progress): void;
  /** Called once a row has all its rounds. */
  row?(row: RowResult): void;
  /** Called when the measuring ends, for any reason. */
  end?(): void;
}

export interface Progress {
  readonly title: string;
  readonly round: number;
  /** The number of the row, from 1, and of all rows. */
  readonly row: number;
  readonly rows: number;
}

/** The cost of a row that a brief run measures only on request. */
const UNPLANNED: Cost = { ms: 20_000, rounds: 6 };

/**
 * Returns the planned cost of a row. It is zero if the processes of an earlier row (`sameAs`) measure this one too. If
 * that row was not selected, this one needs processes of its own and has its full cost.
 */
export function costOf({ cost = UNPLANNED, sameAs }: RowPlan, rows: readonly RowPlan[]): Cost {
  return rows.some(({ name }) => name === sameAs?.name) ? { ms: 0, rounds: 0 } : cost;
}

/**
 * Returns the rounds of a row. A large difference shows after a few rounds, so only pairs that are expected to be close
 * get as many as the row's cost allows.
 */
export function roundsFor(
  { runLength, isThorough, rounds: asked, budgetMs, passes }: SuitesRequest,
  suite: Suite,
  { cost = UNPLANNED, rounds = 4 }: RowPlan,
  pass = 0,
): Rounds {
  const added = passes?.[pass];
  if (added !== undefined) return { least: pass === 0 ? added : 0, all: added, most: added };
  const fixed = asked ?? (runLength === "quick" ? 1 : suite.rounds);
  if (fixed !== undefined) return { least: fixed, all: fixed, most: fixed };
  if (runLength === "full" || isThorough)
    return { least: 6, all: 6, most: Math.max(6, cost.rounds) };
  const { least = MIN_ROUNDS } = cost;
  if (budgetMs !== undefined) return { least, all: Math.max(least, 4), most: cost.rounds };
  // All programs get every round, so that the quotient of two figures is their ratio.
  return { least: MIN_ROUNDS, all: rounds, most: rounds };
}

/** The selected rows of a suite. */
export interface SuitePlan {
  readonly suite: Suite;
  readonly rows: readonly RowPlan[];
}

/** Builds and measures. `clock` is in milliseconds, and leaves out pauses. */
export async function measureSuites(
  request: SuitesRequest,
  plan: readonly SuitePlan[],
  listener: Listener = {},
  clock: () => number = runningMs,
): Promise<ResultSet> {
  const startedAt = new Date();
  const origin = { ...sources(), ...(request.command && { command: request.command }) };
  const { runLength, rounds, limitMs, baseline, machine = thisMachine() } = request;
  const limit = limitMs === undefined ? new AbortController().signal : runningTimeout(limitMs);
  const signal = AbortSignal.any([request.signal, limit]);
  const measuring = measureAll(plan, { ...request, signal, machine }, listener, clock);
  const { suites, stopped, pauses } = await measuring.finally(() => listener.end?.());
  const { node, v8 } = process.versions;
  const versions: ResultSet["versions"] = Object.assign(
    { Node: node, V8: v8, "goroutine-kit": packageVersion("goroutine-kit") },
    ...plan.map(({ suite }) => suite.versions?.()),
  );
  const variables = speedVariables(versions);
  const rows = suites.flatMap((suite) => suite.rows);
  const isGuard = rows.some(({ pairs }) => pairs.some((pair) => pair.isGuard));
  const repeats = pauses.filter(Boolean).length;
  const repeated = repeats === 1 ? "one round was" : `${repeats} rounds were`;
  const notices = [
    limit.aborted &&
      "The machine was too slow to finish in time. With --rounds 3, a run has no time limit.",
    stopped && keptRounds(stopped),
    repeats > 0 && `The run was paused, so ${repeated} repeated.`,
    pauses.includes(false) &&
      "Every attempt at a round was paused. The last one was kept, so the figures may be wrong.",
    rounds !== null &&
      rounds < MIN_ROUNDS &&
      `With fewer than ${MIN_ROUNDS} rounds, the figures are rough and most verdicts stay undecided.`,
    ...machineNotices(machine, rows),
    ...printingNotices(rows),
    ...new Set(plan.flatMap(({ suite }) => suite.notices?.() ?? [])),
  ].filter((notice) => typeof notice === "string");
  return {
    format: 2,
    runLength,
    ended: signal.aborted ? "early" : "complete",
    startedAt: startedAt.toISOString(),
    lastedMs: Date.now() - startedAt.getTime(),
    rule: ruleOf(isGuard ? "guard" : baseline === undefined ? "library" : "baseline"),
    ...(baseline !== undefined && { baseline }),
    notices: runLength === "quick" ? [] : notices,
    headlines: request.headlinesOf?.({ suites, machine }) ?? [],
    machine,
    ...origin,
    versions,
    variables,
    suites,
  };
}

/** States the rounds of the row during which a run was stopped, unless it has none. */
function keptRounds(row: RowResult): string | undefined {
  const counts = roundCounts(row);
  if (counts.length === 0) return undefined;
  const count = Math.max(...counts);
  const warning = count < MIN_ROUNDS ? " That is too few to quote." : "";
  return `Kept ${count} finished round${count === 1 ? "" : "s"} of the interrupted row (${row.title}).${warning}`;
}

/**
 * `stopped` is the row during which the run was stopped. `pauses` says of each paused round whether
 * it was repeated.
 */
async function measureAll(
  plan: readonly SuitePlan[],
  request: SuitesRequest & { readonly machine: Machine },
  listener: Listener,
  clock: () => number,
): Promise<{ suites: SuiteResult[]; stopped: RowResult | undefined; pauses: boolean[] }> {
  const { runLength, signal, budgetMs, passes } = request;
  const startedMs = clock();
  const allRows = plan.flatMap(({ rows }) => rows);
  const costs = plan.flatMap(({ rows }) => rows.map((row) => costOf(row, rows)));
  const pauses: boolean[] = [];
  /** Returns the time for a row, which is the first of the `left` that remain in its pass. */
  const timeFor = (row: RowPlan, left: number): number => {
    if (runLength !== "brief" || budgetMs === undefined) return Number.POSITIVE_INFINITY;
    const elapsedMs = clock() - startedMs;
    return passes
      ? (budgetMs - elapsedMs) / left
      : shareMs(budgetMs, elapsedMs, costs, allRows.indexOf(row));
  };
  const outcomesOf = (
    row: RowPlan,
    rounds: Rounds,
    timeMs: number,
    measure: MeasureRound,
  ): Promise<Outcomes> => {
    const index = allRows.indexOf(row);
    const onRound = (round: number): void =>
      listener.round?.({ title: row.title, round, row: index + 1, rows: allRows.length });
    const lanes = request.lanes ?? LANES;
    const whole: MeasureRound = (plan, programs, outer, lane) =>
      withoutPause(
        outer,
        () => measure(plan, programs, outer, lane),
        (isRepeated) => pauses.push(isRepeated),
      );
    return measureRow(row, { rounds, timeMs, lanes, signal, onRound, clock }, whole);
  };
  const suites: SuiteResult[] = [];
  let stopped: RowResult | undefined;
  for (const { suite, rows } of plan) {
    if (!signal.aborted) listener.suite?.(suite);
    const planned = await prepared(suite, rows, request);
    // A quick run only checks answers, which one core can do.
    const measure =
      request.machine.cores > 1 || runLength === "quick" ? planned : onOneCoreOnly(planned);
    const found = new Map<string, Outcomes>();
    const compared = new Map<RowPlan, RowResult>();
    for (let pass = 0; compared.size < rows.length; pass++) {
      const due = rows.filter((row) => !compared.has(row));
      for (const [i, row] of due.entries()) {
        const rounds = roundsFor(request, suite, row, pass);
        const timeMs = timeFor(row, due.length - i);
        const before = found.get(row.name) ?? new Map();
        const reused = row.sameAs && found.get(row.sameAs.name);
        const outcomes = reused ?? joined([before, await outcomesOf(row, rounds, timeMs, measure)]);
        found.set(row.name, outcomes);
        const judged = judge(rowWith(row, outcomes), runLength === "quick" ? [] : row.pairs, suite);
        const isUndecided = judged.comparisons.some(({ verdict }) => verdict === "noisy");
        if (isUndecided && !signal.aborted && passes?.[pass + 1] !== undefined) continue;
        const result = await profiled(suite, row, judged, signal);
        if (signal.aborted) stopped ??= result;
        compared.set(row, result);
        listener.row?.(result);
      }
    }
    await suite.close?.();
    const { name, title, setting, fixed, sideBySide } = suite;
    suites.push({
      name,
      title,
      ...(setting && { setting }),
      ...(fixed && { fixed }),
      ...(sideBySide && { sideBySide }),
      rows: rows.map((row) => compared.get(row) as RowResult),
    });
  }
  return { suites, stopped, pauses };
}

async function profiled(
  { profile }: Suite,
  plan: RowPlan,
  row: RowResult,
  signal: AbortSignal,
): Promise<RowResult> {
  if (profile === undefined || signal.aborted) return row;
  const measured = row.programs.filter(({ summary }) => summary !== undefined);
  const profiles = await withoutPause(signal, () =>
    profile({ ...plan, programs: measured }, signal),
  );
  const programs = row.programs.map((program) => {
    const own = profiles.get(program.name);
    return own === undefined ? program : { ...program, profile: own };
  });
  return { ...row, programs };
}

/**
 * Builds a suite and returns the function that measures a round. If the build fails, that function rejects with the
 * build's error, so the error is reported for each program.
 */
async function prepared(
  suite: Suite,
  rows: readonly RowPlan[],
  { runLength, signal }: SuitesRequest,
): Promise<MeasureRound> {
  try {
    signal.throwIfAborted();
    await suite.prepare(rows, signal);
    return suite.measure(runLength, rows);
  } catch (error) {
    return () => Promise.reject(error);
  }
}

const NEEDS_CORES: Outcome = { kind: "cannot", reason: "needs two cores, and this run has one" };

/** For a machine with one core: skips the programs that need several, since their figures would mislead. */
function onOneCoreOnly(measure: MeasureRound): MeasureRound {
  return async (row, programs, signal, lane) => {
    const able = programs.filter(({ hasManyCores }) => !hasManyCores);
    const outcomes = able.length === 0 ? [] : await measure(row, able, signal, lane);
    return programs.map((program) => outcomes[able.indexOf(program)] ?? NEEDS_CORES);
  };
}

function outcomeIn(row: RowPlan, found: Outcome = { kind: "not reached" }): Outcome {
  if (found.kind !== "measured") return found;
  const { sharedResults, ...own } = found;
  const shared = sharedResults?.[row.name] ?? sharedResults?.[plainName(row)] ?? own;
  return shared.kind === "measured" && own.hasPrinted ? { ...shared, hasPrinted: true } : shared;
}

function rowWith(plan: RowPlan, outcomes: Outcomes): Row {
  const { sameAs: _sameAs, cost: _cost, rounds: _rounds, config: _config, ...row } = plan;
  const programs = row.programs.map((program) => ({
    ...program,
    outcome: outcomeIn(plan, outcomes.get(program.name)),
  }));
  return { ...row, programs };
}

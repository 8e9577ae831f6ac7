/**
 * Repeats the measurement of a row, because one sample says nothing about noise. A round measures each program once, in
 * a fresh process (processes/group.ts). If the programs need only one core, several rounds run at once, each on a core
 * of its own. This file also divides a run's time budget among its rows.
 *
 * Invariants:
 * - Time decides the number of rounds, and their results never do. Stopping as soon as a winner appears would
 *   invalidate the confidence intervals. Only between the few passes of a guard is a row judged (measure-suites.ts).
 * - The samples of a pair come from the same rounds.
 * - An interrupted row keeps its finished rounds.
 * - A program that is unsupported, not installed or failed is not measured again.
 * - Each round starts with a different program.
 */

import type {
  Cost,
  Figure,
  Measured,
  MeasureRound,
  Outcome,
  ProgramPlan,
  RowPlan,
  RunLength,
} from "./row.ts";
import { sum } from "./statistics.ts";

/** The fewest rounds whose figures may be quoted. */
export const MIN_ROUNDS = 3;

/** The rough duration of one program's part in a round. */
export const PROGRAM_MS: Readonly<Record<RunLength, number>> = {
  quick: 100,
  brief: 700,
  full: 2_500,
};

export interface Rounds {
  /** The rounds that are measured even if the time is up. */
  readonly least: number;
  /** The rounds that every program gets if there is time. */
  readonly all: number;
  /** The limit for the programs of pairs that are expected to be close (`isClose`), which get further rounds. */
  readonly most: number;
}

export interface RowRequest {
  readonly rounds: Rounds;
  /** The time for the row. A round does not start if it is expected to end later. */
  readonly timeMs: number;
  /** The number of rounds that may run at once. */
  readonly lanes: number;
  /** Ends the row early, with the results so far. */
  readonly signal: AbortSignal;
  readonly onRound: (round: number) => void;
  /** Milliseconds, monotonic. */
  readonly clock: () => number;
}

/** Outcomes by the name of their program. */
export type Outcomes = ReadonlyMap<string, Outcome>;

/** Measures a row. Programs that were not reached have no outcome. If `measure` throws, its programs have failed. */
export async function measureRow(
  row: RowPlan,
  { rounds, timeMs, lanes, signal, onRound, clock }: RowRequest,
  measure: MeasureRound,
): Promise<Outcomes> {
  const untilMs = clock() + timeMs;
  /** The outcomes of each round that has started. */
  const found: Map<string, Outcome>[] = [];
  const runLane = async (lane: number): Promise<void> => {
    for (let lastMs = 0; found.length < rounds.most && !signal.aborted;) {
      const [index, beganMs] = [found.length, clock()];
      const due = dueIn(row, index < rounds.all, joined(found));
      if (due.length === 0 || (index >= rounds.least && beganMs + lastMs > untilMs)) return;
      const outcomes = new Map<string, Outcome>();
      onRound(found.push(outcomes));
      const programs = rotated(due, index);
      const measured = await measure(row, programs, signal, lane).catch((error: unknown) =>
        programs.map(() => failureOf(error)),
      );
      // The output of a process that is being stopped is ignored.
      if (signal.aborted) return;
      for (const [i, { name }] of programs.entries()) outcomes.set(name, measured[i] as Outcome);
      lastMs = clock() - beganMs;
    }
  };
  await Promise.all(
    Array.from({ length: needsAllCores(row) ? 1 : lanes }, (_, lane) => runLane(lane)),
  );
  return joined(found);
}

export function needsAllCores({ needsWholeMachine, programs }: RowPlan): boolean {
  return needsWholeMachine ?? programs.some(({ hasManyCores }) => hasManyCores);
}

/** The first row ends by this time, so that a reader soon has a verdict. */
const FIRST_VERDICT_MS = 40_000;

/** Returns the time for the row at `index`: its part of what is left, by the planned costs of all rows. */
export function shareMs(
  totalMs: number,
  elapsedMs: number,
  costs: readonly Cost[],
  index: number,
): number {
  const [ownMs = 0, ...laterMs] = costs.slice(index).map(({ ms }) => ms);
  const partMs = ((totalMs - elapsedMs) * ownMs) / (ownMs + sum(laterMs) || 1);
  return index === 0 ? Math.min(partMs, FIRST_VERDICT_MS - elapsedMs) : partMs;
}

/** Returns the outcome of a program whose build or measurement threw this error. */
export function failureOf(error: unknown): Extract<Outcome, { kind: "failed" }> {
  return { kind: "failed", reason: error instanceof Error ? error.message : String(error) };
}

function dueIn(
  { programs, pairs }: RowPlan,
  isForAll: boolean,
  outcomes: Outcomes,
): readonly ProgramPlan[] {
  const running = programs.filter(
    ({ name }) => (outcomes.get(name)?.kind ?? "measured") === "measured",
  );
  const close = pairs
    .filter(({ isClose }) => isClose)
    .map(({ one, other }) => [one, other])
    .filter((names) => running.filter(({ name }) => names.includes(name)).length === 2)
    .flat();
  return isForAll ? running : running.filter(({ name }) => close.includes(name));
}

function rotated<T>(all: readonly T[], by: number): readonly T[] {
  const first = by % all.length;
  return [...all.slice(first), ...all.slice(0, first)];
}

/** Joins the outcomes of rounds, in their order. */
export function joined(rounds: readonly Outcomes[]): Outcomes {
  const all = new Map<string, Outcome>();
  for (const [name, now] of rounds.flatMap((round) => [...round]))
    all.set(name, outcomesJoined(all.get(name), now));
  return all;
}

/** A program that has no figure in one round has none at all. */
function outcomesJoined(before: Outcome | undefined, now: Outcome): Outcome {
  if (before === undefined || now.kind !== "measured") return now;
  return before.kind === "measured" ? measuredJoined(before, now) : before;
}

/** Returns the samples of `before`, followed by those of `now`. */
export function measuredJoined(before: Measured | undefined, now: Measured): Measured {
  const sharedResults = Object.entries(now.sharedResults ?? {}).map(([row, outcome]) => [
    row,
    outcomesJoined(before?.sharedResults?.[row], outcome),
  ]);
  return {
    ...(before?.queuedAfter && { queuedAfter: before.queuedAfter }),
    ...(before?.hasPrinted && { hasPrinted: true }),
    ...now,
    samples: [...(before?.samples ?? []), ...now.samples],
    work: figuresJoined(before?.work ?? [], now.work),
    ...(now.coreShares && { coreShares: [...(before?.coreShares ?? []), ...now.coreShares] }),
    ...((now.fixedShares ?? before?.fixedShares) && {
      fixedShares: [...(before?.fixedShares ?? []), ...(now.fixedShares ?? [])],
    }),
    ...(now.floor && { floor: [...(before?.floor ?? []), ...now.floor] }),
    ...((now.beside ?? before?.beside) && {
      beside: figuresJoined(before?.beside ?? [], now.beside ?? []),
    }),
    ...(now.derived && { derived: figuresJoined(before?.derived ?? [], now.derived) }),
    ...(now.sharedResults && { sharedResults: Object.fromEntries(sharedResults) }),
  };
}

/** Joins the samples of figures by position. Trailing figures that only some rounds have are kept. */
function figuresJoined(before: readonly Figure[], now: readonly Figure[]): readonly Figure[] {
  const both = now.map((figure, i) => ({
    ...figure,
    samples: [...(before[i]?.samples ?? []), ...figure.samples],
  }));
  return [...both, ...before.slice(now.length)];
}

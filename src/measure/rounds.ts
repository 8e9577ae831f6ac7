/**
 * The rounds of a row. In each, the subjects are measured together (processes/measured-process.ts), since only their
 * ratio matters. After the first rounds, only subjects of undecided questions get more, while there is time.
 *
 * Invariants:
 * - A figure has all the first rounds; a subject that was stopped before has none.
 * - The samples of a pair come from the same rounds.
 * - A subject that is unsupported, not installed or failed is not measured again.
 * - Each round starts with a different subject.
 */

import { EVALUATED_AFTER, ratioOf, verdictOf } from "./answer.ts";
import type {
  Figure,
  Measured,
  MeasureRound,
  Outcome,
  Pair,
  RowPlan,
  SubjectPlan,
} from "./suite.ts";
import { differenceInWork } from "./work.ts";

export interface Rounds {
  /** The rounds of every subject. */
  readonly first: number;
  /** The maximum for subjects of an undecided pair. */
  readonly most: number;
}

export interface RowRequest {
  readonly rounds: Rounds;
  /** Returns the time for further rounds, given the duration of the first ones. */
  readonly spareMs: (tookMs: number) => number;
  /** Ends the row early, with the results so far. */
  readonly signal: AbortSignal;
  readonly onRound: (round: number) => void;
  /** Milliseconds, monotonic. */
  readonly clock: () => number;
}

/** Outcomes by the name of their subject. */
export type Outcomes = ReadonlyMap<string, Outcome>;

/** Measures a row. Subjects that were not reached have no outcome. If `measure` throws, its subjects have failed. */
export async function measureRow(
  row: RowPlan,
  { rounds, spareMs, signal, onRound, clock }: RowRequest,
  measure: MeasureRound,
): Promise<Outcomes> {
  const outcomes = new Map<string, Outcome>();
  const startedMs = clock();
  let untilMs = Number.POSITIVE_INFINITY;
  let eachMs = 0;
  for (let round = 1; round <= rounds.most && !signal.aborted; round++) {
    const due = round <= rounds.first ? running(row, outcomes) : undecided(row, outcomes);
    const beganMs = clock();
    if (due.length === 0 || beganMs + due.length * eachMs > untilMs) break;
    onRound(round);
    const subjects = rotated(due, round - 1);
    const found = await measure(row, subjects, signal).catch((error: unknown) =>
      subjects.map(() => failureOf(error)),
    );
    // The output of a process that is being stopped is ignored.
    if (signal.aborted) break;
    for (const [i, { name }] of subjects.entries())
      outcomes.set(name, joined(outcomes.get(name), found[i] as Outcome));
    eachMs = (clock() - beganMs) / due.length;
    if (round === rounds.first) untilMs = clock() + spareMs(clock() - startedMs);
  }
  const isWhole = (outcome: Outcome): boolean =>
    outcome.kind !== "measured" || outcome.samples.length >= rounds.first;
  return new Map([...outcomes].filter(([, outcome]) => isWhole(outcome)));
}

/** Returns the outcome of a program whose build or measurement threw this error. */
export function failureOf(error: unknown): Extract<Outcome, { kind: "failed" }> {
  return { kind: "failed", reason: error instanceof Error ? error.message : String(error) };
}

function running({ subjects }: RowPlan, outcomes: Outcomes): readonly SubjectPlan[] {
  return subjects.filter(({ name }) => (outcomes.get(name)?.kind ?? "measured") === "measured");
}

function undecided(row: RowPlan, outcomes: Outcomes): readonly SubjectPlan[] {
  const open = row.pairs.filter((pair) => isOpen(row, pair, outcomes));
  return row.subjects.filter(({ name }) =>
    open.some(({ one, other }) => one === name || other === name),
  );
}

/** True if the pair can be compared, and was undecided when it was last evaluated. */
function isOpen({ better }: RowPlan, pair: Pair, outcomes: Outcomes): boolean {
  const [one, other] = [outcomes.get(pair.one), outcomes.get(pair.other)];
  if (one?.kind !== "measured" || other?.kind !== "measured") return false;
  if (!pair.isSameJob && differenceInWork(one, other) !== null) return false;
  const rounds = Math.min(one.samples.length, other.samples.length);
  const evaluated = EVALUATED_AFTER.findLast((after) => after <= rounds) ?? 0;
  const ratio = ratioOf(one.samples.slice(0, evaluated), other.samples, better);
  return ratio !== undefined && verdictOf(ratio) === "noisy";
}

function rotated<T>(all: readonly T[], by: number): readonly T[] {
  const first = by % Math.max(1, all.length);
  return [...all.slice(first), ...all.slice(0, first)];
}

function joined(before: Outcome | undefined, now: Outcome): Outcome {
  if (before?.kind !== "measured" || now.kind !== "measured") return now;
  return {
    ...now,
    samples: [...before.samples, ...now.samples],
    work: figuresJoined(before.work, now.work),
    ...(now.beside === undefined ? {} : { beside: figuresJoined(before.beside, now.beside) }),
  };
}

function figuresJoined(before: Measured["beside"], now: readonly Figure[]): readonly Figure[] {
  return now.map((figure, i) => ({
    ...figure,
    samples: [...(before?.[i]?.samples ?? []), ...figure.samples],
  }));
}

/**
 * The order of a run. Each round goes through all rows, so the samples of one subject are spread over the
 * whole run. Within a round, the subjects of a row are measured together (measured-process.ts), since only
 * their ratio matters. After the first rounds, only subjects of undecided questions get more, until the time
 * is up.
 *
 * Invariants:
 * - The samples of a pair come from the same rounds.
 * - A subject that is unsupported, not installed or failed is not measured again.
 * - Each round starts with a different row and subject, so none always follows the same one.
 * - MIN_ROUNDS are run regardless of the deadline; only the signal ends them.
 * - Subjects that did different work have no question, since they are not compared.
 */

import { EVALUATED_AFTER, ratioOf, verdictOf } from "./answer.ts";
import type {
  Figure,
  Measured,
  MeasureRound,
  Outcome,
  Pair,
  Row,
  RowPlan,
  SubjectPlan,
} from "./suite.ts";
import { differenceInWork } from "./work.ts";

/** The number of rounds, by the role of a subject. */
export interface Rounds {
  /** For subjects without a question, which are only shown. */
  readonly shown: number;
  /** The minimum for subjects of a pair. */
  readonly first: number;
  /** The maximum for subjects of an undecided pair. */
  readonly most: number;
}

/** The progress of a run. */
export interface Progress {
  readonly row: string;
  readonly round: number;
  /** The estimated milliseconds until the end of the run; null until the first row has been measured. */
  readonly leftMs: number | null;
  /** The number of undecided questions; null during the first rounds, before any is evaluated. */
  readonly open: number | null;
}

export interface RunRequest {
  readonly rounds: Rounds;
  /** In time of the clock. After MIN_ROUNDS, no measurement starts that would end later. */
  readonly deadlineMs: number;
  /**
   * Ends the run early. The run still resolves, with the results so far; it rejects only if a measurement
   * itself is broken.
   */
  readonly signal: AbortSignal;
  readonly onProgress: (progress: Progress) => void;
}

const [MIN_ROUNDS] = EVALUATED_AFTER;

/** Milliseconds, monotonic. */
export type ClockMs = () => number;

/** Runs the rows and returns them in the order of the plan. */
export async function runInterleaved(
  plan: readonly RowPlan[],
  request: RunRequest,
  measure: MeasureRound,
  clock: ClockMs = () => performance.now(),
): Promise<readonly Row[]> {
  const run = new Run(plan, request, measure, clock);
  for (let round = 1; await run.round(round); round++);
  return run.rows();
}

/** A subject in a row, with its outcome so far. */
interface Seat {
  readonly row: RowPlan;
  readonly subject: SubjectPlan;
  outcome: Outcome;
  /** Its share of the latest measurement of its row. */
  tookMs: number;
}

class Run {
  readonly #plan: readonly RowPlan[];
  readonly #request: RunRequest;
  readonly #measure: MeasureRound;
  readonly #clock: ClockMs;
  readonly #seats: ReadonlyMap<RowPlan, readonly Seat[]>;

  constructor(
    plan: readonly RowPlan[],
    request: RunRequest,
    measure: MeasureRound,
    clock: ClockMs,
  ) {
    this.#plan = plan;
    this.#request = request;
    this.#measure = measure;
    this.#clock = clock;
    const own = plan.filter(({ sameAs }) => sameAs === undefined);
    this.#seats = new Map(
      own.map((row) => [
        row,
        row.subjects.map((subject) => ({ row, subject, outcome: NOT_REACHED, tookMs: 0 })),
      ]),
    );
  }

  /** Measures every subject that is due. Returns false if there was none. */
  async round(round: number): Promise<boolean> {
    let measured = false;
    // Start with a different row each time, so that the deadline does not always cut the same ones.
    for (const seats of rotated([...this.#seats.values()], round - 1)) {
      const due = rotated(seats, round - 1).filter((seat) => this.#isDue(seat, round));
      if (due.length === 0 || !this.#hasTime(due, round)) continue;
      if (this.#request.signal.aborted) return false;
      await this.#measureTogether(due, round);
      measured = true;
    }
    return measured;
  }

  rows(): readonly Row[] {
    return this.#plan.map((row) => {
      const { sameAs = row, pairs: _, ...plan } = row;
      const outcomeOf = ({ name }: SubjectPlan) =>
        this.#seats.get(sameAs)?.find(({ subject }) => subject.name === name)?.outcome;
      return {
        ...plan,
        subjects: row.subjects.map((subject) => ({
          ...subject,
          outcome: outcomeOf(subject) ?? NOT_REACHED,
        })),
      };
    });
  }

  #isDue({ row, subject, outcome }: Seat, round: number): boolean {
    const { rounds } = this.#request;
    if (hasEnded(outcome)) return false;
    if (round <= rounds.shown) return true;
    const pairs = row.pairs.filter(({ one, other }) => [one, other].includes(subject.name));
    if (round <= rounds.first) return pairs.some((pair) => this.#figuresOf(row, pair) !== null);
    return round <= rounds.most && pairs.some((pair) => this.#isOpen(row, pair));
  }

  /** True if the pair was undecided when it was last evaluated. */
  #isOpen(row: RowPlan, pair: Pair): boolean {
    const figures = this.#figuresOf(row, pair);
    if (figures === null) return false;
    const [one, other] = figures;
    const rounds = Math.min(one.length, other.length);
    const evaluated = EVALUATED_AFTER.findLast((after) => after <= rounds) ?? 0;
    const ratio = ratioOf(one.slice(0, evaluated), other.slice(0, evaluated), row.better);
    return ratio !== undefined && verdictOf(ratio) === "noisy";
  }

  /** The samples of both subjects; null if they cannot be compared. */
  #figuresOf(row: RowPlan, pair: Pair): readonly [readonly number[], readonly number[]] | null {
    const [one, other] = [pair.one, pair.other].map(
      (name) => this.#seats.get(row)?.find(({ subject }) => subject.name === name)?.outcome,
    );
    if (one?.kind !== "measured" || other?.kind !== "measured") return null;
    return differenceInWork(one, other) === null ? [one.samples, other.samples] : null;
  }

  #hasTime(due: readonly Seat[], round: number): boolean {
    const { deadlineMs } = this.#request;
    if (round <= MIN_ROUNDS) return true;
    return this.#clock() + due.reduce((sum, { tookMs }) => sum + tookMs, 0) <= deadlineMs;
  }

  async #measureTogether(seats: readonly Seat[], round: number): Promise<void> {
    const { row } = seats[0] as Seat;
    const { signal, rounds, onProgress } = this.#request;
    onProgress({
      row: row.title,
      round,
      leftMs: this.#leftMs(),
      open: round <= rounds.first ? null : this.#openPairs(),
    });
    const beganMs = this.#clock();
    const subjects = seats.map(({ subject }) => subject);
    const outcomes = await this.#measure(row, subjects, signal).catch((error: unknown) => {
      if (signal.aborted) return null;
      throw error;
    });
    // Ignore the output of a process that is being stopped.
    if (outcomes === null || signal.aborted) return;
    const tookMs = (this.#clock() - beganMs) / seats.length;
    seats.forEach((seat, i) => {
      seat.tookMs = tookMs;
      seat.outcome = joined(seat.outcome, outcomes[i] as Outcome);
    });
  }

  #openPairs(): number {
    return [...this.#seats.keys()].reduce(
      (sum, row) => sum + row.pairs.filter((pair) => this.#isOpen(row, pair)).length,
      0,
    );
  }

  /** The time until the deadline, or until the end of the guaranteed rounds if that is later. */
  #leftMs(): number | null {
    const seats = [...this.#seats.values()].flat();
    const measured = seats.filter(({ outcome }) => outcome.kind === "measured");
    if (measured.length === 0) return null;
    const turnMs = measured.reduce((sum, { tookMs }) => sum + tookMs, 0) / measured.length;
    const firstMs = seats.reduce(
      (sum, seat) => sum + this.#firstTurnsLeft(seat) * (seat.tookMs || turnMs),
      0,
    );
    const { deadlineMs } = this.#request;
    const untilDeadlineMs = Number.isFinite(deadlineMs) ? deadlineMs - this.#clock() : 0;
    return Math.max(firstMs, untilDeadlineMs);
  }

  #firstTurnsLeft({ row, subject, outcome }: Seat): number {
    if (hasEnded(outcome)) return 0;
    const { rounds, deadlineMs } = this.#request;
    const { first, shown } = rounds;
    const isAsked = row.pairs.some(({ one, other }) => [one, other].includes(subject.name));
    const had = outcome.kind === "measured" ? outcome.samples.length : 0;
    const most = Number.isFinite(deadlineMs) ? MIN_ROUNDS : first;
    return Math.max(0, Math.min(most, isAsked ? first : shown) - had);
  }
}

const NOT_REACHED: Outcome = { kind: "not reached" };

function hasEnded({ kind }: Outcome): boolean {
  return kind !== "measured" && kind !== "not reached";
}

function rotated<T>(all: readonly T[], by: number): readonly T[] {
  const first = by % Math.max(1, all.length);
  return [...all.slice(first), ...all.slice(0, first)];
}

function joined(before: Outcome, now: Outcome): Outcome {
  if (before.kind !== "measured" || now.kind !== "measured") return now;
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

/**
 * The orders for a group of clusters: a warm-up, and then the measured slices of each load.
 *
 * Invariant: in each turn all clusters commit the same number of commands, so they are equally warm, and take their
 * snapshots in the same turns. Only a program with a `share` below 1 gets fewer. Continuous turns, and those of
 * programs whose speed is unknown, have equal time instead.
 */

import type { Schedule } from "../processes/group.ts";
import { type Instruction, lineOf, REPORT } from "./load.ts";

/** The lengths of the phases. Times are those of the slowest cluster. */
export interface PhaseLengths {
  /** The commits of the two warm-ups for V8: with many clients, and with one. */
  readonly compileCommits: readonly [many: number, one: number];
  /** The time after which each of these ends in any case. */
  readonly compileMs: number;
  /** The warm-up of each load, on average. */
  readonly warmMs: number;
  readonly runMs: number;
  /** Set to measure each load in one turn. Between short turns, a cluster would recover from lost messages for free. */
  readonly isContinuous?: true;
  /** Makes the continuous turn an open loop with this many commands per second. */
  readonly rate?: number;
  /** Set to size each cluster's slices by its own speed, so that a slow or stuck one does not cut the others' short. */
  readonly hasEqualTime?: true;
  /** Replaces all phases: each client commits this many commands. */
  readonly commandsEach?: number;
}

/** The place of a cluster in its group. */
export interface Part {
  /** False for Go and Python, which compile nothing as they run. */
  readonly compiles: boolean;
  /** The size of its slices relative to the others. */
  readonly share: number;
  /** Work that it does besides and gets no credit for, relative to its slices. It tests the method. */
  readonly planted: number;
}

/** Short enough that the machine's speed hardly changes, and long enough that the switch between processes costs little. */
const SLICE_MS = 10;

/** The fewest commands of a client in a slice. At its start and end, not all clients are in flight. */
const MIN_EACH = 4;
/** The same for a cluster that may wait for a timer. Part of its first wait passes between the turns, for free. */
const MIN_WAITING_EACH = 20;
/** It gets fewer if they would take longer than this, so that it does not look stuck. */
const MAX_WAITING_SLICE_MS = 2_000;

/**
 * With more clients, commands outlive V8's young generation. It then allocates all later ones in the old, which would
 * make every smaller load dearer. For the same reason, the loads come in rising order.
 */
const MAX_WARM_CLIENTS = 256;

/** One client leaves little for the garbage collector, whose rare long runs are most of the noise. It needs less time. */
const ONE_CLIENT_SHARE = 0.4;

const OPEN_WARM_SLICES = 4;

/** Returns the orders for these numbers of clients, one after the other. */
export function* slicesOf(
  parts: readonly Part[],
  loads: readonly number[],
  phases: PhaseLengths,
): Schedule {
  if (phases.commandsEach !== undefined)
    return yield* fixedLoad(parts, Math.max(...loads), phases.commandsEach);
  const cohorts: readonly Cohort[] = phases.hasEqualTime
    ? parts.map((own) => parts.map((part) => (part === own ? { ...part, share: 1 } : null)))
    : [parts];
  // Many clients soon reach the first snapshot, which makes V8 discard much of what it has compiled. One client then
  // makes the code for each message hot. With many it runs so rarely that V8 would compile it during the measurement.
  const compiled = cohorts.map((cohort) => cohort.map((part) => (part?.compiles ? part : null)));
  for (const [i, clients] of [Math.min(MAX_WARM_CLIENTS, Math.max(...loads)), 1].entries())
    yield* together(compiled, (cohort) =>
      warmUp(cohort, { clients, isCompiling: true }, phases.compileMs, phases.compileCommits[i]),
    );
  for (const clients of loads) {
    // Collections and snapshots come at fixed points of a run. A window of its own for each group averages them out.
    const warmMs = phases.warmMs * (0.5 + Math.random());
    const speeds = yield* together(cohorts, (cohort) => warmUp(cohort, { clients }, warmMs));
    const whole = { isMeasured: true, clients, each: 1, forMs: phases.runMs, rate: phases.rate };
    // An open loop takes other paths through the code, and so does the end of its turn. V8 has to compile them all.
    for (let i = 0; phases.rate && i < OPEN_WARM_SLICES; i++)
      yield parts.map(() =>
        lineOf({ ...whole, isMeasured: false, forMs: phases.runMs / OPEN_WARM_SLICES }),
      );
    if (phases.isContinuous) yield parts.map(() => lineOf(whole));
    else
      yield* together(cohorts, (cohort, i) =>
        measure(
          cohort,
          {
            isMeasured: true,
            clients,
            each: measuredEach(speeds[i], phases),
          },
          runMsOf(phases, clients),
        ),
      );
    yield parts.map(() => REPORT);
  }
}

/** Returns the time for which a load is measured. */
export function runMsOf({ runMs, isContinuous }: PhaseLengths, clients: number): number {
  return clients === 1 && !isContinuous ? runMs * ONE_CLIENT_SHARE : runMs;
}

type Phase<Result> = Generator<readonly (string | null)[], Result, readonly number[]>;

/** The clusters whose slices have one size. The others are null. */
type Cohort = readonly (Part | null)[];

/** Runs a phase for all teams in the same turns. A team whose processes have all ended drops out, and has no result. */
function* together<Result>(
  cohorts: readonly Cohort[],
  phaseOf: (cohort: Cohort, index: number) => Phase<Result>,
): Phase<readonly (Result | undefined)[]> {
  const running = new Map(cohorts.map((cohort, i) => [cohort, phaseOf(cohort, i)]));
  const results = new Map<Cohort, Result>();
  for (let tookMs: readonly number[] | undefined; ; ) {
    const lines: (string | null)[] = [];
    for (const [cohort, phase] of running) {
      const ownMs = cohort.map((part, i) => (part ? (tookMs?.[i] ?? 1) : 0));
      const step = ownMs.some((ms) => ms > 0) ? phase.next(ownMs) : undefined;
      if (step?.done) results.set(cohort, step.value);
      if (step === undefined || step.done) running.delete(cohort);
      else for (const [i, line] of step.value.entries()) lines[i] ??= line;
    }
    if (running.size === 0) return cohorts.map((cohort) => results.get(cohort));
    tookMs = yield lines;
  }
}

/** The turns are short, so that a slow cluster does not look stuck. */
function* fixedLoad(parts: readonly Part[], clients: number, commandsEach: number): Phase<void> {
  for (let left = commandsEach; left > 0; left -= MIN_EACH)
    yield parts.map(() => lineOf({ isMeasured: true, clients, each: Math.min(left, MIN_EACH) }));
  yield parts.map(() => REPORT);
}

/** The number of commands of each client that fills a slice, and the time of one. */
interface Speed {
  readonly each: number;
  readonly commandMs: number;
}

function measuredEach(speed: Speed | undefined, { hasEqualTime }: PhaseLengths): number {
  const { each = MIN_EACH, commandMs = 0 } = speed ?? {};
  return hasEqualTime
    ? Math.max(each, Math.min(MIN_WAITING_EACH, Math.floor(MAX_WAITING_SLICE_MS / commandMs)))
    : each;
}

/** Ends after this time or so many commits. */
function* warmUp(
  parts: Cohort,
  load: Pick<Instruction, "clients" | "isCompiling">,
  lengthMs: number,
  commits: number = Number.POSITIVE_INFINITY,
): Phase<Speed> {
  const { clients } = load;
  // A cluster that waits for a timer would spend seconds on a larger first slice.
  let [each, commandMs] = [MIN_EACH, 0];
  for (let [spentMs, done] = [0, 0]; spentMs < lengthMs && done < commits; ) {
    const tookMs = Math.max(...(yield linesOf(parts, { ...load, isMeasured: false, each })));
    commandMs = tookMs / each;
    spentMs += tookMs;
    done += clients * each;
    // A pause of the collector must not shrink the slices much.
    each = Math.max(MIN_EACH, each * Math.min(2, Math.max(0.9, (SLICE_MS / tookMs) ** 0.5)));
  }
  return { each: Math.round(each), commandMs };
}

function* measure(parts: Cohort, instruction: Instruction, runMs: number): Phase<void> {
  let owed = parts.map(() => 0);
  for (let spentMs = 0; spentMs < runMs; ) {
    spentMs += Math.max(...(yield linesOf(parts, instruction)));
    owed = parts.map((part, i) => (owed[i] as number) + (part?.planted ?? 0) * instruction.each);
    if (Math.max(...owed) < instruction.each && spentMs < runMs) continue;
    const due = owed.map(Math.round);
    yield due.map((each) =>
      each > 0 ? lineOf({ ...instruction, isMeasured: false, each }) : null,
    );
    owed = owed.map((amount, i) => amount - (due[i] as number));
  }
}

function linesOf(parts: Cohort, instruction: Instruction): readonly (string | null)[] {
  return parts.map(
    (part) =>
      part &&
      lineOf({
        ...instruction,
        each: Math.max(MIN_EACH, Math.round(instruction.each * part.share)),
      }),
  );
}

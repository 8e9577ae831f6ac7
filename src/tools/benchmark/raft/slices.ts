/**
 * Plans what each cluster of a round does in each of its slices (processes/group.ts). V8 is warmed up first. Then each
 * load, which is a number of clients, gets a warm-up of its own, the measured slices and a report.
 *
 * The warm-up also finds the size of a slice. Suppose that the slowest cluster needs 2 ms for 4 commands of each
 * client. The slices then grow until they take about 10 ms, at 20 commands each.
 *
 * Invariant: all clusters commit the same number of commands in corresponding slices, so they are equally warm and take
 * their snapshots in the same slices. Only a program with a `share` below 1 gets fewer. With `isContinuous` or
 * `hasEqualTime`, the clusters get equal time instead.
 */

import type { Schedule } from "../processes/group.ts";
import { type Instruction, lineOf, REPORT } from "./load.ts";

/** The lengths of the phases. Times are those of the slowest cluster. */
export interface PhaseLengths {
  /** The commits of the two warm-ups for V8: with many clients, and with one. */
  readonly compileCommits: readonly [many: number, one: number];
  /**
   * The time after which each of these ends in any case. A busy machine gets more, since V8
   * compiles by the work done.
   */
  readonly compileMs: number;
  /** The warm-up of each load, on average. */
  readonly warmMs: number;
  readonly runMs: number;
  /** The time for which a single client is measured. Default: ONE_CLIENT_SHARE of `runMs`. */
  readonly oneClientMs?: number;
  /**
   * Set to measure each load in one long slice. Between short slices, a cluster would recover from lost messages for
   * free.
   */
  readonly isContinuous?: true;
  /** Makes the continuous slice an open loop with this many commands per second. */
  readonly rate?: number;
  /** Set to size each cluster's slices by its own speed, so that a slow or stuck one does not cut the others' short. */
  readonly hasEqualTime?: true;
  /** Replaces all phases: each client commits this many commands. */
  readonly commandsEach?: number;
}

/** The schedule's settings for one cluster of the group. */
export interface Part {
  /** False for Go and Python, which compile nothing as they run. */
  readonly compiles: boolean;
  /** The size of its slices relative to the others. */
  readonly share: number;
  /**
   * Extra commands that cost it processor time but are not counted, as a share of its slices. This plants a known
   * slowdown, to test that the benchmark finds it.
   */
  readonly planted: number;
}

/**
 * Short enough that the machine's speed hardly changes, and long enough that the switch between processes costs little.
 */
const SLICE_MS = 10;

/**
 * The fewest commands of a client in a slice. With fewer, too much of a slice would be its start and end, when not all
 * clients are in flight.
 */
const MIN_EACH = 4;
/** The same for a cluster that may wait for a timer. Part of its first wait passes between the slices, for free. */
const MIN_WAITING_EACH = 20;
/** Such a cluster gets fewer commands if they would take longer than this, so that it does not look stuck. */
const MAX_WAITING_SLICE_MS = 2_000;

/**
 * The most clients in V8's warm-up. With more, commands outlive the young generation, and V8 then allocates all later
 * commands in the old generation, which would slow every smaller load. For the same reason, the loads come in rising
 * order.
 */
const MAX_WARM_CLIENTS = 256;

/**
 * The share of the usual time for which a single client is measured. It needs less, because it leaves little garbage,
 * and the collector's rare long pauses are most of the noise.
 */
const ONE_CLIENT_SHARE = 0.4;

const OPEN_WARM_SLICES = 4;

/**
 * Returns the instructions for these numbers of clients, one after the other. `coreShare` is what
 * other processes leave of a core.
 */
export function* slicesOf(
  parts: readonly Part[],
  loads: readonly number[],
  phases: PhaseLengths,
  coreShare = 1,
): Schedule {
  if (phases.commandsEach !== undefined)
    return yield* fixedLoad(parts, Math.max(...loads), phases.commandsEach);
  const cohorts: readonly Cohort[] = phases.hasEqualTime
    ? parts.map((own) => parts.map((part) => (part === own ? { ...part, share: 1 } : null)))
    : [parts];
  // V8 needs two warm-ups. The first has many clients and soon reaches the first snapshot, which makes V8 discard much
  // of what it has compiled. The second has one client, to make the code that runs once per message hot. With many
  // clients, that code runs so rarely that V8 would compile it during the measurement.
  const compiled = cohorts.map((cohort) => cohort.map((part) => (part?.compiles ? part : null)));
  for (const [i, clients] of [Math.min(MAX_WARM_CLIENTS, Math.max(...loads)), 1].entries())
    yield* together(compiled, (cohort) =>
      warmUp(
        cohort,
        { clients, isCompiling: true },
        phases.compileMs / coreShare,
        phases.compileCommits[i],
      ),
    );
  for (const clients of loads) {
    // Garbage collections and snapshots come at fixed points of a run. A warm-up of random length shifts the measured
    // window in each round, which averages them out.
    const warmMs = phases.warmMs * (0.5 + Math.random());
    const speeds = yield* together(cohorts, (cohort) => warmUp(cohort, { clients }, warmMs));
    const whole = { isMeasured: true, clients, each: 1, forMs: phases.runMs, rate: phases.rate };
    // An open loop takes other paths through the code, and so does the end of its slice. V8 has to compile them all.
    for (let i = 0; phases.rate && i < OPEN_WARM_SLICES; i++)
      yield parts.map(() =>
        lineOf({ ...whole, isMeasured: false, forMs: phases.runMs / OPEN_WARM_SLICES }),
      );
    if (phases.isContinuous) yield parts.map(() => lineOf(whole));
    else
      yield* together(cohorts, (cohort, i) => {
        const each = measuredEach(speeds[i], phases);
        return measure(cohort, { isMeasured: true, clients, each }, runMsOf(phases, clients));
      });
    yield parts.map(() => REPORT);
  }
}

/** Returns the time for which a load is measured. */
export function runMsOf(phases: PhaseLengths, clients: number): number {
  const { runMs, oneClientMs = runMs * ONE_CLIENT_SHARE, isContinuous } = phases;
  return clients === 1 && !isContinuous ? oneClientMs : runMs;
}

type Phase<Result> = Generator<readonly (string | null)[], Result, readonly number[]>;

/** The clusters that share one slice size, by their position in the group. The other positions are null. */
type Cohort = readonly (Part | null)[];

/**
 * Runs a phase for all cohorts side by side, merging their instructions. A cohort whose processes have all ended drops
 * out, and has no result.
 */
function* together<Result>(
  cohorts: readonly Cohort[],
  phaseOf: (cohort: Cohort, index: number) => Phase<Result>,
): Phase<readonly (Result | undefined)[]> {
  const running = new Map(cohorts.map((cohort, i) => [cohort, phaseOf(cohort, i)]));
  const results = new Map<Cohort, Result>();
  for (let tookMs: readonly number[] | undefined; ;) {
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

/** Commits a fixed number of commands. The slices are short, so that a slow cluster does not look stuck. */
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

/** Warms up for `lengthMs` or `commits` commits, whichever ends first, and adjusts the slice size towards SLICE_MS. */
function* warmUp(
  parts: Cohort,
  load: Pick<Instruction, "clients" | "isCompiling">,
  lengthMs: number,
  commits: number = Number.POSITIVE_INFINITY,
): Phase<Speed> {
  const { clients } = load;
  // A cluster that waits for a timer would spend seconds on a larger first slice.
  let [each, commandMs] = [MIN_EACH, 0];
  for (let [spentMs, done] = [0, 0]; spentMs < lengthMs && done < commits;) {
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
  for (let spentMs = 0; spentMs < runMs;) {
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
  const eachOf = ({ share }: Part): number =>
    Math.max(MIN_EACH, Math.round(instruction.each * share));
  return parts.map((part) => part && lineOf({ ...instruction, each: eachOf(part) }));
}

/**
 * The orders for a group of clusters: a warm-up, and then the measured slices of each load.
 *
 * Invariant: in each turn all clusters commit the same number of commands, so they are equally warm, and take their
 * snapshots in the same turns. Only a program with a `share` below 1 gets fewer, and a continuous turn has equal time
 * instead.
 */

import type { Script } from "../processes/group.ts";
import { lineOf, type Order, REPORT } from "./load.ts";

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

/**
 * With more clients, commands outlive V8's young generation. It then allocates all later ones in the old, which would
 * make every smaller load dearer. For the same reason, the loads come in rising order.
 */
const MAX_WARM_CLIENTS = 256;

/** One client leaves little for the garbage collector, whose rare long runs are most of the noise. It needs less time. */
const ONE_CLIENT_SHARE = 0.4;

/** Returns the orders for these numbers of clients, one after the other. */
export function* slicesOf(
  parts: readonly Part[],
  loads: readonly number[],
  phases: PhaseLengths,
): Script {
  // Many clients soon reach the first snapshot, which makes V8 discard much of what it has compiled. One client then
  // makes the code for each message hot. With many it runs so rarely that V8 would compile it during the measurement.
  const compiled = parts.map((part) => (part.compiles ? part : null));
  const [many, one] = phases.compileCommits;
  if (parts.some(({ compiles }) => compiles)) {
    yield* warmUp(compiled, Math.min(MAX_WARM_CLIENTS, Math.max(...loads)), phases.compileMs, many);
    yield* warmUp(compiled, 1, phases.compileMs, one);
  }
  for (const clients of loads) {
    // Collections and snapshots come at fixed points of a run. A window of its own for each group averages them out.
    const each = yield* warmUp(parts, clients, phases.warmMs * (0.5 + Math.random()));
    const whole = { isMeasured: true, clients, each: 1, forMs: phases.runMs, rate: phases.rate };
    // The generator of an open loop has to be compiled too.
    if (phases.rate)
      yield parts.map(() => lineOf({ ...whole, isMeasured: false, forMs: phases.runMs / 4 }));
    if (phases.isContinuous) yield parts.map(() => lineOf(whole));
    else yield* measure(parts, { isMeasured: true, clients, each }, runMsOf(phases, clients));
    yield parts.map(() => REPORT);
  }
}

/** Returns the time for which a load is measured. */
export function runMsOf({ runMs, isContinuous }: PhaseLengths, clients: number): number {
  return clients === 1 && !isContinuous ? runMs * ONE_CLIENT_SHARE : runMs;
}

type Phase<Result> = Generator<readonly (string | null)[], Result, readonly number[]>;

/** Ends after this time or so many commits. Returns the number of commands of each client that fills a slice. */
function* warmUp(
  parts: readonly (Part | null)[],
  clients: number,
  lengthMs: number,
  commits: number = Number.POSITIVE_INFINITY,
): Phase<number> {
  let each = Math.max(MIN_EACH, 64 / clients);
  for (let [spentMs, done] = [0, 0]; spentMs < lengthMs && done < commits; ) {
    const tookMs = Math.max(...(yield linesOf(parts, { isMeasured: false, clients, each })));
    spentMs += tookMs;
    done += clients * each;
    // A pause of the collector must not shrink the slices much.
    each = Math.max(MIN_EACH, each * Math.min(2, Math.max(0.9, (SLICE_MS / tookMs) ** 0.5)));
  }
  return Math.round(each);
}

function* measure(parts: readonly Part[], order: Order, runMs: number): Phase<void> {
  let owed = parts.map(() => 0);
  for (let spentMs = 0; spentMs < runMs; ) {
    spentMs += Math.max(...(yield linesOf(parts, order)));
    owed = parts.map(({ planted }, i) => (owed[i] as number) + planted * order.each);
    if (Math.max(...owed) < order.each && spentMs < runMs) continue;
    const due = owed.map(Math.round);
    yield due.map((each) => (each > 0 ? lineOf({ ...order, isMeasured: false, each }) : null));
    owed = owed.map((amount, i) => amount - (due[i] as number));
  }
}

function linesOf(parts: readonly (Part | null)[], order: Order): readonly (string | null)[] {
  return parts.map(
    (part) =>
      part && lineOf({ ...order, each: Math.max(MIN_EACH, Math.round(order.each * part.share)) }),
  );
}

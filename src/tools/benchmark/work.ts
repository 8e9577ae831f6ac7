/** Checks that two programs did the same work, since only then are their speeds compared. */

import type { Figure, Measured } from "./row.ts";
import { median } from "./statistics.ts";

/** The work of a sample that is already a cost per operation, so that the number of operations does not matter. */
export const ONE_OPERATION: readonly Figure[] = [workOf("operation", 1)];

export const MESSAGES = "messages a commit";
export const BYTES = "bytes a commit";
/** Messages that found an inbox full. */
export const DROPS = "drops a commit";
/**
 * The median latency times the rate, both in wall time. By Little's law it is near the number of clients if they wait
 * side by side, and near 1 if one client is served while the others starve.
 */
export const IN_FLIGHT = "clients in flight";
export const LEADER_CHANGES = "leader changes";

/** The factor by which two amounts of the same work may differ. */
const TOLERANCE = 1.05;
/** The same for clients in flight, which is wider because pauses of the garbage collector lower that figure. */
const IN_FLIGHT_TOLERANCE = 2;
/** Drops count only if they are more than this share of the messages. */
const FEW_DROPS = 0.001;

/** The amount of work behind a sample. */
export function workOf(what: string, amount: number, unit: Figure["unit"] = ""): Figure {
  return { what, unit, samples: [amount] };
}

/** The outcome of a round whose sample is already a cost per operation. */
export function oneSample(sample: number): Measured {
  return { kind: "measured", samples: [sample], work: ONE_OPERATION };
}

/** Two amounts that should agree and do not; undefined if unknown. */
export interface WorkDifference {
  readonly what: string;
  readonly one: number | undefined;
  readonly other: number | undefined;
}

/**
 * Returns the kinds of work in which two programs differ. Work that was not counted is reported as a difference, since
 * it is not known to be equal.
 */
export function differencesInWork(
  { work: own = [] }: Partial<Pick<Measured, "work">>,
  { work: others = [] }: Partial<Pick<Measured, "work">>,
): readonly WorkDifference[] {
  const names = new Set([...own, ...others].map(({ what }) => what));
  if (names.size === 0) return [{ what: "amount of work", one: undefined, other: undefined }];
  return [...names]
    .map((what) => ({ what, one: amountOf(own, what), other: amountOf(others, what) }))
    .filter((amounts) => !agree(amounts));
}

/** The median amount of one kind of work; undefined if it was not counted. */
function amountOf(work: readonly Figure[], what: string): number | undefined {
  const found = work.find((figure) => figure.what === what);
  // A cluster that does not count its drops is compared with one that has none.
  if (found === undefined) return what === DROPS ? 0 : undefined;
  const amount = median(found.samples);
  return what === DROPS && amount <= FEW_DROPS * (amountOf(work, MESSAGES) ?? 0) ? 0 : amount;
}

function agree({ what, one, other }: WorkDifference): boolean {
  if (one === undefined || other === undefined) return false;
  const tolerance = what === IN_FLIGHT ? IN_FLIGHT_TOLERANCE : TOLERANCE;
  return Math.max(one, other) <= tolerance * Math.min(one, other);
}

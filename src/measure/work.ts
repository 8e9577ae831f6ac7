/** Checks that two subjects did the same work, since only then are their speeds compared. */

import { median } from "./statistics.ts";
import type { Figure, Measured } from "./suite.ts";

/** The factor by which amounts of the same work may differ. */
const TOLERANCE = 1.1;

/**
 * Smaller differences are ignored. If a message carries fifty commits, a few more messages cost nothing.
 */
const NEGLIGIBLE = 0.05;

/** The work behind a sample that is the cost of one operation, whatever the number of operations. */
export const ONE_OPERATION: readonly Figure[] = [workOf("operation", 1)];

/** The name of the work that is shown beside the ratio of two implementations of Raft. */
export const MESSAGES = "messages a commit";

/** The amount of work behind a sample. */
export function workOf(what: string, amount: number, unit: Figure["unit"] = ""): Figure {
  return { what, unit, samples: [amount] };
}

/** Two amounts that should agree and do not; undefined if unknown. */
export interface WorkDifference {
  readonly what: string;
  readonly one: number | undefined;
  readonly other: number | undefined;
}

/** Returns the first difference in work, or null if there is none. */
export function differenceInWork(
  one: Pick<Measured, "work">,
  other: Pick<Measured, "work">,
): WorkDifference | null {
  const names = new Set([...one.work, ...other.work].map(({ what }) => what));
  if (names.size === 0) return { what: "amount of work", one: undefined, other: undefined };
  for (const what of names) {
    const [first, second] = [one, other].map(({ work }) => sizeOf(work, what));
    const agree = first !== undefined && second !== undefined && within(first, second);
    if (!agree) return { what, one: first, other: second };
  }
  return null;
}

/** The median amount of one kind of work; undefined if it was not counted. */
export function sizeOf(work: readonly Figure[], what: string): number | undefined {
  const found = work.find((figure) => figure.what === what);
  return found === undefined ? undefined : median(found.samples);
}

function within(one: number, other: number): boolean {
  const [less, more] = one < other ? [one, other] : [other, one];
  return more <= less * TOLERANCE || more - less <= NEGLIGIBLE;
}

/** Detects that the machine was busy during a run. */

import { median } from "./statistics.ts";
import type { Row } from "./suite.ts";

/** On an idle machine, the samples of a program differ by less than this factor between rounds. */
const BUSY = 1.25;

/** Returns warnings for the top of a report; none if the machine was idle. */
export function noticesOf(rows: readonly Row[]): readonly string[] {
  const drifts = rows.flatMap(({ subjects }) =>
    subjects.flatMap(({ outcome }) => {
      if (outcome.kind !== "measured" || outcome.samples.length < 2) return [];
      const [first, last] = [outcome.samples[0] as number, outcome.samples.at(-1) as number];
      return first > 0 && last > 0 ? [Math.max(first, last) / Math.min(first, last)] : [];
    }),
  );
  if (drifts.length === 0) return [];
  const drift = median(drifts);
  if (drift < BUSY) return [];
  return [
    `The machine was busy during the run: a typical program differs by a factor of ${drift.toFixed(1)} between its ` +
      "first and last rounds. A quiet machine answers more questions.",
  ];
}

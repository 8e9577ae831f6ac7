/** The programs of a comparison: finds the two, their floor, and the kind of rival that the second is. */

import type { ProgramResult, RowResult } from "../results.ts";
import { type MeasuredProgram, measuredOf, type Pair, type Row } from "../row.ts";
import { typical } from "../statistics.ts";
import type { Rival } from "../verdicts.ts";

/** Returns the highest floor of these programs, or 0 if none has one. A floor is the result of the harness alone. */
export function floorOf(programs: readonly (MeasuredProgram | undefined)[]): number {
  return Math.max(0, ...programs.map((each) => typical(measuredOf(each)?.floor ?? [0])));
}

export function rivalIn(row: Row, pair: Pair): Rival {
  if (pair.isGuard) return "guard";
  const [one, other] = programsOf(row, pair);
  return pair.baseline ? "baseline" : one?.side === other?.side ? "peer" : "library";
}

export function programsOf(
  { programs }: Pick<RowResult, "programs">,
  { one, other }: Pair,
): readonly (ProgramResult | undefined)[] {
  return [one, other].map((name) => programs.find((program) => program.name === name));
}

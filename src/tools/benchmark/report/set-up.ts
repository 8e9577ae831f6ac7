/** Time that does not grow with the size of a call. It is probably set-up, and says nothing about one operation. */

import type { ProgramResult } from "../results.ts";
import { median } from "../statistics.ts";
import type { Caveat } from "./presentation.ts";

export const SET_UP: Caveat = {
  status: "set-up",
  note: "time that does not grow with the size looks like set-up, and gets no verdict. A function can do its set-up untimed, and return the function to time. If it has none, try a larger --size, or --size 1 to compare whole calls",
  inWords: (program) =>
    `has time that looks like set-up: ${Math.round(100 * fixedShareOf(program))}% of it does not grow with the size`,
  hasNoRatio: true,
};

/** Returns 0 if the share is unknown. */
export function fixedShareOf(program: ProgramResult | undefined): number {
  return median((program?.outcome.kind === "measured" && program.outcome.fixedShares) || [0]);
}

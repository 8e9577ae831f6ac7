/** The source of a run's choices: a seed, a list of switches, or a path of `exploreAll`. */

import type { SimulatedProcess } from "../../runtime/platform/simulated-process.ts";
import type { Chooser } from "../../runtime/scheduler/random.ts";
import type { Origin } from "../errors/origin.ts";
import type { OffsetFinder } from "./offset-finder.ts";
import type { Caller, Order, Schedule } from "./schedule.ts";

export interface Strategy {
  readonly origin: Origin;
  readonly order: Order;
  readonly caller: Caller;
  /** In the real order: the number of pauses (steps.ts) that the run may choose. Due timers then fire in any order. */
  readonly pauses?: number;
  /** Called once the random numbers are seeded. */
  schedule(): Schedule;
  /** Makes the program's choices if no seed does. */
  readonly chooser?: Chooser;
  readonly offsetFinder?: OffsetFinder | undefined;
  /** True if the goroutine of each step must be known, and a transcript has files and lines. */
  readonly explains?: boolean;
  /**
   * The number of first waits and locks whose lines are recorded. Without it none are, nor any
   * cancellation or holder, which is much faster.
   */
  readonly recordedWaits?: number | undefined;
  /** True to look for real I/O only now and then, and at the end. A check at each jump doubles a short run's cost. */
  readonly defersIOCheck?: boolean;
  /** Given if the run is a whole program. */
  readonly process?: SimulatedProcess;
}

/** The seed of a run's random numbers; 0 for all runs of `exploreAll`. */
export function seedOf({ origin }: Strategy): number {
  return typeof origin === "number" ? origin : 0;
}

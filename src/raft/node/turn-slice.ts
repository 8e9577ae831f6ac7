/**
 * Limits the time that a turn spends in the user's commands and queries, during which the node sends no heartbeat.
 *
 * Any step may be slow, so the clock is read after each. But a reading costs as much as a quick
 * step, which matters once there are tens of thousands a second. So only the first EXACT_STEPS of
 * each period get a reading of their own.
 *
 * Invariant: a slice ends with the step that uses up its time. Only in such a flood can up to seven more follow.
 */

import { monotonicNow } from "../../runtime/time/clock.ts";
import { MAX_SLICE_MS } from "../storage/work-slice.ts";

const PERIOD_MS = 10;
const EXACT_STEPS = 256;
const STEPS_PER_READING = 8;

export class TurnSlice {
  #beganMs = 0;
  #periodBeganMs = Number.NEGATIVE_INFINITY;
  #steps = 0;

  /** Begins a slice for these steps. Returns null for a single step, which cannot be divided. */
  begin(steps: readonly unknown[]): this | null {
    if (steps.length <= 1) return null;
    this.#beganMs = monotonicNow();
    if (this.#beganMs - this.#periodBeganMs >= PERIOD_MS) {
      this.#periodBeganMs = this.#beganMs;
      this.#steps = 0;
    }
    return this;
  }

  /** Counts the step at this position of the slice, and reports whether the slice is over. */
  endsAfterStep(at: number): boolean {
    if (++this.#steps > EXACT_STEPS && at % STEPS_PER_READING !== 0) return false;
    return monotonicNow() - this.#beganMs >= MAX_SLICE_MS;
  }
}

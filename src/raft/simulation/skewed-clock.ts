/**
 * Skewed clocks for simulated nodes: each has a random offset and a random rate.
 *
 * Invariant: the rates of two clocks with the same drift bound differ at most by that factor.
 */

import { randomUnit } from "../../runtime/scheduler/random.ts";
import { monotonicNow } from "../../runtime/time/clock.ts";
import type { NodeClock } from "../node/options.ts";

/** The maximum initial difference between two clocks, which exceeds every timeout. */
const LARGEST_OFFSET_MS = 1_000_000;

/** Returns a random clock. `driftBound` is the maximum ratio between the rates of two clocks; at least 1. */
export function drawClock(driftBound: number): NodeClock {
  const rate = driftBound ** (randomUnit() - 0.5);
  const offsetMs = randomUnit() * LARGEST_OFFSET_MS;
  return {
    now: () => offsetMs + monotonicNow() * rate,
    lastsMs: (durationMs) => durationMs / rate,
  };
}

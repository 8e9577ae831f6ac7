/**
 * Skewed clocks for simulated nodes: each has a random offset and a random rate.
 *
 * Invariant: the rates of two clocks with the same drift bound differ at most by that factor.
 */

import { now } from "../../runtime/clock.ts";
import { randomUnit } from "../../runtime/random.ts";
import type { NodeClock } from "../node/options.ts";

/** The maximum initial difference between two clocks, which exceeds every timeout. */
const LARGEST_OFFSET_MS = 1_000_000;

export class SkewedClock implements NodeClock {
  readonly rate: number;
  readonly #offsetMs: number;

  constructor(rate: number, offsetMs: number) {
    this.rate = rate;
    this.#offsetMs = offsetMs;
  }

  now(): number {
    return this.#offsetMs + now() * this.rate;
  }

  lastsMs(durationMs: number): number {
    return durationMs / this.rate;
  }
}

/** Returns a random clock. `driftBound` is the maximum ratio between the rates of two clocks; at least 1. */
export function drawClock(driftBound: number): SkewedClock {
  return new SkewedClock(driftBound ** (randomUnit() - 0.5), randomUnit() * LARGEST_OFFSET_MS);
}

/**
 * The time of a brief run. The first rounds of all rows are planned to fit; undecided questions share what is left.
 *
 * Invariant: a row gets no time that the first rounds of later rows are expected to need.
 */

import { EVALUATED_AFTER } from "./answer.ts";
import type { Cost } from "./suite.ts";

const [FIRST_ROUNDS] = EVALUATED_AFTER;

/** The first row gets no further round that would end later, so that the first answer comes within a minute. */
const FIRST_ANSWER_MS = 52_000;

/** Returns the planned duration of the first rounds of these rows. */
function plannedMs(costs: readonly Cost[]): number {
  return costs.reduce((sum, { roundMs }) => sum + FIRST_ROUNDS * roundMs, 0);
}

export class Budget {
  readonly #totalMs: number;
  readonly #costs: readonly Cost[];
  #plannedMs = 0;
  #tookMs = 0;

  /** @param costs one for each row, in the order of the run. */
  constructor(totalMs: number, costs: readonly Cost[]) {
    this.#totalMs = totalMs;
    this.#costs = costs;
  }

  /** Returns the time for further rounds of the row at `index`, whose first rounds have just taken `tookMs`. */
  spareMs(index: number, tookMs: number, elapsedMs: number): number {
    const [own, ...later] = this.#costs.slice(index) as [Cost, ...Cost[]];
    this.#plannedMs += plannedMs([own]);
    this.#tookMs += tookMs;
    // A machine that was slower than planned will stay so. One that was faster may only have lacked a peer.
    const slowness = Math.max(1, this.#tookMs / this.#plannedMs);
    const spareMs = this.#totalMs - elapsedMs - slowness * plannedMs(later);
    const shareMs =
      (spareMs * own.weight) / later.reduce((sum, { weight }) => sum + weight, own.weight);
    return index === 0 ? Math.min(shareMs, FIRST_ANSWER_MS - elapsedMs) : shareMs;
  }
}

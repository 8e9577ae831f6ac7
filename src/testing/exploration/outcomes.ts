/**
 * Groups the results of an exploration into distinct outcomes.
 *
 * Invariants:
 * - Results are one outcome if their exact texts (result-texts.ts) are equal.
 * - The key of an outcome is its short text, unless that could also stand for another outcome.
 */

import type { Texts } from "../simulation/result-texts.ts";

export class Outcomes<O extends { count: number }> {
  readonly #byExact = new Map<string, { readonly short: string; readonly occurrences: O }>();

  /** Adds a result. A new one gets `first`; the count of a known one grows if the run `isCounted`. */
  add({ short, exact }: Texts, first: O, isCounted: boolean): void {
    const known = this.#byExact.get(exact);
    if (known === undefined) this.#byExact.set(exact, { short, occurrences: first });
    else if (isCounted) known.occurrences.count++;
  }

  byText(): Map<string, O> {
    const uses = new Map<string, number>();
    for (const [exact, { short }] of this.#byExact) {
      for (const text of new Set([short, exact])) uses.set(text, (uses.get(text) ?? 0) + 1);
    }
    return new Map(
      Array.from(this.#byExact, ([exact, { short, occurrences }]) => [
        uses.get(short) === 1 ? short : exact,
        occurrences,
      ]),
    );
  }
}

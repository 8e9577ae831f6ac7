/** Decides which runs of a search have the same outcome. */

import { hash } from "node:crypto";
import { type Ending, type Failure, withoutNumbers } from "./protocol.ts";
import type { Group } from "./search.ts";

export const LAST_LINES = 20;
const MOST_MESSAGES = 3;

export interface Result {
  /** The same for two runs of one seed, if the program is repeatable. */
  readonly key: string;
  /** The output, or its last lines. */
  readonly lines: readonly string[];
  readonly lineCount: number;
  readonly failure: Failure | undefined;
  /** For a failure that only the output tells, its different lines, sorted and without numbers. */
  readonly statements: readonly string[];
}

/** The runs with the same failure, or else those with the same output. */
export type Outcome = Group<Result> & {
  /** The messages of the first few other runs that have failed so. */
  readonly otherMessages: readonly string[];
};

const keyOf = (value: unknown): string => hash("sha256", JSON.stringify(value));

/**
 * A program may print its failed checks, and only set its status. Such runs have the same failure
 * if they print the same lines, apart from their order, their numbers, and any lines that a passing
 * run prints too.
 */
export class Grouping {
  /** By the key of a result. */
  readonly #messages = new Map<string, Set<string>>();
  /** The keys and the statements of the runs that have passed. */
  readonly #passed = new Set<string>();
  readonly #harmless = new Set<string>();

  /** Only the last lines of the output are kept, unless it `keepsAll`. */
  resultOf({ lines, failure }: Ending, keepsAll: boolean): Result {
    const statements = failure?.isToldByOutput
      ? [...new Set(lines.map(withoutNumbers))].sort()
      : [];
    const key = keyOf(failure === undefined ? lines : { key: failure.key, statements });
    if (failure?.message !== undefined)
      this.#messages.getOrInsert(key, new Set()).add(failure.message);
    if (failure === undefined && !this.#passed.has(key)) {
      this.#passed.add(key);
      for (const line of lines) this.#harmless.add(withoutNumbers(line));
    }
    const kept = keepsAll ? lines : lines.slice(-LAST_LINES);
    return { key, lines: kept, lineCount: lines.length, failure, statements };
  }

  /** Returns the failed outcomes, the stopped ones and the others, the most frequent first. */
  outcomesOf(groups: readonly Group<Result>[]): Outcome[] {
    const alike = Map.groupBy(groups, ({ key, failure, statements }) =>
      failure ? keyOf([failure.key, statements.filter((each) => !this.#harmless.has(each))]) : key,
    );
    const outcomes = Array.from(alike.values(), (same) => this.#joined(same));
    outcomes.sort((a, b) => b.count - a.count);
    return ["failed", "stopped", undefined].flatMap((verdict) =>
      outcomes.filter(({ failure }) => failure?.verdict === verdict),
    );
  }

  #joined(groups: readonly Group<Result>[]): Outcome {
    const shown = groups.reduce((lowest, each) => (each.seed < lowest.seed ? each : lowest));
    const count = groups.reduce((sum, each) => sum + each.count, 0);
    const others = [...(this.#messages.get(shown.key) ?? [])].filter(
      (text) => text !== shown.failure?.message,
    );
    return { ...shown, count, otherMessages: others.slice(0, MOST_MESSAGES) };
  }
}

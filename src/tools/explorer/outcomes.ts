/** Decides which runs of a search have the same outcome. */

import { hash } from "node:crypto";
import { type Ending, type Failure, withoutNumbers } from "./protocol.ts";
import type { Group } from "./search.ts";

export const LAST_LINES = 20;
const MOST_MESSAGES = 3;
/** The number of messages at which those of further runs with the same key are dropped. */
const MOST_KEPT = 1000;

export interface Result {
  /** The same for two runs of one seed, if the program is repeatable. */
  readonly key: string;
  /** The output, or its last lines. */
  readonly lines: readonly string[];
  readonly lineCount: number;
  readonly failure: Failure | undefined;
  /** For a failure that only the output tells, its different lines, as sorted statements. */
  readonly statements: readonly string[];
  /** The messages of the failure, or else the lines that tell it, the last one first. */
  readonly messages: ReadonlySet<string>;
}

/** The runs with the same failure, or else those with the same output. */
export type Outcome = Group<Result> & {
  /** A few messages that only the other runs with this failure have. */
  readonly otherMessages: readonly string[];
};

const keyOf = (value: unknown): string => hash("sha256", JSON.stringify(value));

/** A line without its numbers and the order of its words, which may both vary with the schedule. */
function statementOf(line: string): string {
  return (withoutNumbers(line).match(/\p{L}+|\S/gu) ?? []).sort().join(" ");
}

/**
 * A program may print its failed checks, and only set its status. Such runs have the same failure
 * if they make the same statements, in any order, apart from those that a passing run makes too.
 */
export class Grouping {
  /** By the key of a result. */
  readonly #messages = new Map<string, Set<string>>();
  /** The keys and the statements of the runs that have passed. */
  readonly #passed = new Set<string>();
  readonly #harmless = new Set<string>();

  /** Only the last lines of the output are kept, unless it `keepsAll`. */
  resultOf({ lines, failure }: Ending, keepsAll: boolean): Result {
    const statements = failure?.isToldByOutput ? [...new Set(lines.map(statementOf))].sort() : [];
    const key = keyOf(failure === undefined ? lines : { key: failure.key, statements });
    const messages = new Set(failure?.isToldByOutput ? lines.toReversed() : failure?.messages);
    const known = this.#messages.get(key) ?? new Set();
    if (messages.size > 0 && known.size < MOST_KEPT) this.#messages.set(key, known.union(messages));
    if (failure === undefined && !this.#passed.has(key)) {
      this.#passed.add(key);
      for (const line of lines) this.#harmless.add(statementOf(line));
    }
    const kept = keepsAll ? lines : lines.slice(-LAST_LINES);
    return { key, lines: kept, lineCount: lines.length, failure, statements, messages };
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
    const all = new Set(groups.flatMap(({ key }) => [...(this.#messages.get(key) ?? [])]));
    const isHarmless = (text: string) => Number(this.#harmless.has(statementOf(text)));
    const others = [...all.difference(shown.messages)].sort(
      (a, b) => isHarmless(a) - isHarmless(b),
    );
    return { ...shown, count, otherMessages: others.slice(0, MOST_MESSAGES) };
  }
}

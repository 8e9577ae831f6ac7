/**
 * The position of `exploreAll` in its tree of choices.
 *
 * A run cannot be forked at a choice, so each schedule is a new run from the start. It repeats the choices of a path,
 * and takes the first alternative of any further ones. With two choices of two alternatives each, the paths are [0, 0],
 * [0, 1], [1, 0] and [1, 1]. There is one tree, called a search, for each entry of SEARCHES.
 *
 * Invariants:
 * - Schedules are tried depth first: the next one changes the last choice that has an alternative left.
 * - The first alternative of an offset is DRAINED. The run that takes it finds the others (offset-finder.ts).
 * - A schedule that is shown to the user begins with the negated index of its search in SEARCHES. The first search
 *   omits it.
 */

import { NotRepeatableError, OptionError } from "../errors/errors.ts";
import type { OffsetFinder } from "./offset-finder.ts";
import { CALLERS, DRAINED } from "./schedule.ts";
import type { Strategy } from "./strategy.ts";

/** One tree of choices. */
export type Search = Pick<Strategy, "order" | "caller" | "pauses">;

/**
 * The maximum number of pauses (steps.ts) in one run. In reality, the time slice after a pause has a whole millisecond,
 * so a third pause is rare.
 */
const PAUSES = 2;

export const SEARCHES: readonly Search[] = [
  { order: "steps", caller: "goroutine" },
  { order: "real", caller: "goroutine" },
  { order: "overlap", caller: "goroutine" },
  { order: "real", caller: "microtask" },
  { order: "real", caller: "callback" },
  ...CALLERS.map((caller) => ({ order: "real" as const, caller, pauses: PAUSES })),
];

interface Choice {
  chosen: number;
  /** The number of alternatives; 0 until a run has reached this choice, and for an offset. */
  count: number;
  /** For an offset: the alternatives that were not tried yet. */
  offsets?: number[];
}

/** The choices of a run: first those given, then the first alternative each time. */
export class Path {
  readonly search: Search;
  readonly #choices: Choice[];
  #at = 0;
  /** The alternatives of the latest offset, if this run is the first to reach it. */
  #newOffsets: number[] | null = null;
  #mismatch: NotRepeatableError | null = null;

  constructor(search: Search, given: readonly number[] = []) {
    this.search = search;
    this.#choices = given.map((chosen) => ({ chosen, count: 0 }));
  }

  /** @throws {OptionError} if `schedule` is not a written schedule. */
  static from(schedule: readonly number[]): Path {
    const isValid = (n: number, i: number) =>
      Number.isInteger(n) && n >= (i === 0 ? 1 - SEARCHES.length : 0);
    if (!Array.isArray(schedule) || !schedule.every(isValid)) {
      throw new OptionError(
        "from",
        schedule,
        "the schedule of a ScheduleError or of an outcome",
        "exploreAll",
      );
    }
    const index = Math.max(0, -(schedule[0] ?? 0));
    return new Path(SEARCHES[index] as Search, index === 0 ? schedule : schedule.slice(1));
  }

  /** The written schedule of the choices made so far. */
  get taken(): readonly number[] {
    const choices = this.#choices.map(({ chosen }) => chosen);
    const index = SEARCHES.indexOf(this.search);
    return index === 0 ? choices : [-index, ...choices];
  }

  /** True if a step begins before the microtasks of the one before are done. */
  get overlaps(): boolean {
    return this.#choices.some(({ chosen, offsets }) => offsets !== undefined && chosen !== DRAINED);
  }

  strategy(offsetFinder?: OffsetFinder): Strategy {
    const schedule = { choose: this.#choose, offset: this.#offset };
    return {
      offsetFinder,
      origin: this.taken,
      ...this.search,
      chooser: this.#choose,
      schedule: () => schedule,
    };
  }

  /** Chooses one of `count` alternatives. A single alternative is not a choice. */
  readonly #choose = (count: number): number => {
    if (count === 1) return 0;
    const choice = this.#next();
    choice.count ||= count;
    if (choice.count === count && choice.chosen < count) return choice.chosen;
    // Not thrown here, where the program could catch it.
    this.#mismatch ??= new NotRepeatableError(
      `exploreAll: choice ${this.#at} of the schedule is ${choice.chosen}, but there are ${count} alternatives`,
    );
    return 0;
  };

  readonly #offset = (): number => {
    const choice = this.#next();
    this.#newOffsets = choice.offsets === undefined ? [] : null;
    if (this.#newOffsets !== null) choice.offsets = this.#newOffsets;
    return choice.chosen;
  };

  #next(): Choice {
    if (this.#at === this.#choices.length) this.#choices.push({ chosen: 0, count: 0 });
    return this.#choices[this.#at++] as Choice;
  }

  /** Adds an alternative to the latest offset. */
  offerOffset(offset: number): void {
    this.#newOffsets?.push(offset);
  }

  /** @throws {NotRepeatableError} if the run did not reach the choices that it was given. */
  checkFollowed(hasFailed: boolean): void {
    if (this.#mismatch !== null) throw this.#mismatch;
    if (hasFailed || this.#at === this.#choices.length) return;
    throw new NotRepeatableError(
      `exploreAll: a run ended after ${this.#at} of the ${this.#choices.length} choices of its schedule`,
    );
  }

  /** Moves to the next schedule. Returns false if there is none. */
  advance(): boolean {
    this.#at = 0;
    this.#newOffsets = null;
    for (let last = this.#choices.pop(); last !== undefined; last = this.#choices.pop()) {
      const next = last.chosen + 1 < last.count ? last.chosen + 1 : last.offsets?.shift();
      if (next === undefined) continue;
      last.chosen = next;
      this.#choices.push(last);
      return true;
    }
    return false;
  }
}

/**
 * `exploreAll`: runs a small program under every possible schedule.
 *
 * Invariants:
 * - Schedules are tried depth first: the next one changes the last choice that has an alternative left.
 * - All choices that a seed would otherwise make are enumerated: which ready goroutine runs, which due timer fires,
 *   which ready case a select takes, and the results of `randomBelow`.
 */

import { PanicError } from "../runtime/panic.ts";
import { macrotask } from "../runtime/platform.ts";
import { NotRepeatableError, OptionError, ScheduleError } from "./errors.ts";
import { textOf } from "./explore.ts";
import { checkOptions, type SimulateOptions } from "./options.ts";
import { checkProgram, checkStart, type Program, run } from "./run.ts";

/** The options of `exploreAll`. */
export interface ExploreAllOptions extends SimulateOptions {
  /** The largest number of schedules to try, a whole number or Infinity; 100,000 by default. */
  readonly maxSchedules?: number | undefined;
  /** The schedule to begin with, as named by a ScheduleError: it is run again, then those after it. */
  readonly from?: readonly number[] | undefined;
}

/** The result of an exploration in which no schedule failed. */
export interface FullExploration {
  /** The number of schedules tried. */
  readonly schedules: number;
  /** Whether there are no other schedules after the first one tried. */
  readonly complete: boolean;
  /** The different results, by their text (JSON if possible), in the order of their first occurrence. */
  readonly outcomes: ReadonlyMap<string, ScheduleOccurrences>;
}

/** The occurrences of a result. */
export interface ScheduleOccurrences {
  /** The number of schedules that gave it. */
  readonly count: number;
  /** The first schedule that gave it. */
  readonly schedule: readonly number[];
}

const DEFAULT_MAX_SCHEDULES = 100_000;

/**
 * Simulates `fn` under all its schedules, one after another. For small programs: `n` steps with a choice of two each
 * have `2 ** n` schedules. `randomUnit` returns the same numbers in each. With the option `stepMs`, a timer that is
 * due within that time may fire before any step.
 *
 * @throws {ScheduleError} (like all, as a rejection) for the first schedule that fails; its `cause` is what
 * `simulate` throws. {NotRepeatableError} if the program runs differently under the same choices;
 * {ConcurrentSimulationError}, {ProgramError} and {OptionError} as `simulate`.
 */
export async function exploreAll<T>(
  fn: Program<T>,
  options: ExploreAllOptions = {},
): Promise<FullExploration> {
  checkProgram("exploreAll", fn);
  const { maxSchedules = DEFAULT_MAX_SCHEDULES, from = [] } = options;
  if (!(maxSchedules >= 1)) throw new OptionError("maxSchedules", maxSchedules, "a number from 1");
  const checked = checkOptions(options);
  const outcomes = new Map<string, { count: number; readonly schedule: readonly number[] }>();
  const path = new Path(from);
  for (let tried = 0; ; ) {
    checkStart("exploreAll", 0);
    const begun = path.taken;
    try {
      const { value } = await run(begun, fn, checked, path.choose);
      const text = textOf(value);
      const occurrences = outcomes.get(text);
      if (occurrences === undefined) outcomes.set(text, { count: 1, schedule: begun });
      else occurrences.count++;
    } catch (error) {
      const cause = error instanceof PanicError ? error.cause : error;
      throw cause instanceof NotRepeatableError ? cause : new ScheduleError(begun, tried, error);
    }
    tried++;
    const complete = !path.advance();
    if (complete || tried >= maxSchedules) return { schedules: tried, complete, outcomes };
    await new Promise<void>((resolve) => macrotask(resolve));
  }
}

/** The choices of a run: first those given, then the first alternative each time. */
class Path {
  readonly #choices: { chosen: number; count: number }[];
  #at = 0;

  constructor(from: readonly number[]) {
    this.#choices = from.map((chosen) => ({ chosen, count: 0 }));
  }

  /** The choices made so far. */
  get taken(): readonly number[] {
    return this.#choices.map(({ chosen }) => chosen);
  }

  /** Chooses one of `count` alternatives. A single alternative is no choice. */
  readonly choose = (count: number): number => {
    if (count === 1) return 0;
    const choice = this.#choices[this.#at++];
    if (choice === undefined) {
      this.#choices.push({ chosen: 0, count });
      return 0;
    }
    if (choice.count === 0) choice.count = count;
    if (choice.count !== count || choice.chosen >= count) {
      throw new NotRepeatableError(this.#at - 1, choice.chosen, count);
    }
    return choice.chosen;
  };

  /** Moves to the next schedule. Returns false if there is none. */
  advance(): boolean {
    this.#at = 0;
    for (let last = this.#choices.pop(); last !== undefined; last = this.#choices.pop()) {
      if (++last.chosen < last.count) {
        this.#choices.push(last);
        return true;
      }
    }
    return false;
  }
}

/**
 * `exploreAll`: runs a small program under every possible schedule.
 *
 * Invariants:
 * - There is a search for each order (schedule.ts). Steps overlap only if the first search has met a plain await.
 * - All choices that a seed would otherwise make are enumerated: which ready goroutine runs, and after which gap,
 *   which due timer fires, which ready case a select takes, and the results of `randomBelow`.
 * - Anything that was left out makes `complete` false.
 */

import { OptionError, ScheduleError } from "./errors.ts";
import { explainSchedule } from "./explain.ts";
import { GapFinder } from "./gap-finder.ts";
import { checkOptions, type Options, type SimulateOptions } from "./options.ts";
import { Path } from "./path.ts";
import { checkReplay, nextTurn, summaryOf, textOf } from "./repeat.ts";
import { attempt, checkProgram, exclusively, type Program } from "./run.ts";

/** The options of `exploreAll`. */
export interface ExploreAllOptions extends SimulateOptions {
  /** The largest number of schedules to try, a whole number or Infinity; 100,000 by default. */
  readonly maxSchedules?: number | undefined;
  /** The schedule to begin with, as named by a ScheduleError: it is run again, then those after it. */
  readonly from?: readonly number[] | undefined;
}

/** The result of an exploration in which no schedule failed. */
export interface FullExploration {
  /** The number of schedules tried, without the runs in the real order. */
  readonly schedules: number;
  /**
   * Whether every choice was enumerated. False if `maxSchedules` or `from` left schedules out, if the program drew from
   * `Math.random` or `randomUnit`, or if the platform does not show its promise jobs, as Node does.
   */
  readonly complete: boolean;
  /** The different results, by their text (JSON if possible), in the order of their first occurrence. */
  readonly outcomes: ReadonlyMap<string, ScheduleOccurrences>;
}

/** The occurrences of a result. */
export interface ScheduleOccurrences {
  /** The number of schedules that gave it, at least 1. */
  readonly count: number;
  /** The first schedule that gave it. */
  readonly schedule: readonly number[];
}

const DEFAULT_MAX_SCHEDULES = 100_000;

/**
 * Simulates `fn` under all its schedules, one after another. For small programs: `n` steps with a choice of two each
 * have `2 ** n` schedules. `randomUnit` and `Math.random` return the same numbers in each. With the option `stepMs`, a
 * timer that is due within that time may fire before any step.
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
  const start = Path.from(from);
  const search = new Search(fn, checkOptions(options), maxSchedules);
  await exclusively("exploreAll", 0, async () => {
    await search.tryAll(start);
    if (start.order === "steps") await search.tryAll(new Path("real"));
    if (start.order === "real" || (start.order === "steps" && search.hasPlainAwaits)) {
      await search.tryAll(new Path("overlap"));
    }
    await search.checkReplayOf(from);
  });
  const { schedules, complete, outcomes } = search;
  return { schedules, complete: complete && from.length === 0, outcomes };
}

class Search<T> {
  readonly outcomes = new Map<string, { count: number; readonly schedule: readonly number[] }>();
  schedules = 0;
  complete = true;
  hasPlainAwaits = false;
  readonly #fn: Program<T>;
  readonly #options: Options;
  readonly #maxSchedules: number;
  #firstSummary = "";

  constructor(fn: Program<T>, options: Options, maxSchedules: number) {
    this.#fn = fn;
    this.#options = options;
    this.#maxSchedules = maxSchedules;
  }

  /** Tries the schedule of `path` and all after it. The real order has its own limit, so that it is never left out. */
  async tryAll(path: Path): Promise<void> {
    for (
      let runs = 0;
      (path.order === "real" ? runs : this.schedules) < this.#maxSchedules;
      runs++
    ) {
      await this.#tryOne(path);
      await nextTurn();
      if (!path.advance()) return;
    }
    this.complete = false;
  }

  checkReplayOf(first: readonly number[]): Promise<void> {
    return checkReplay("exploreAll: the first schedule", this.#firstSummary, () =>
      attempt(Path.from(first).direction(), this.#fn, { ...this.#options, transcript: null }),
    );
  }

  async #tryOne(path: Path): Promise<void> {
    const { taken: schedule, order } = path;
    const seeksGaps = order === "overlap" || (order === "steps" && !this.hasPlainAwaits);
    const gapFinder = seeksGaps
      ? new GapFinder(order === "overlap", (gap) => this.#found(path, gap))
      : undefined;
    const ended = await attempt(path.direction(gapFinder), this.#fn, this.#options);
    path.checkFollowed("error" in ended);
    if ("error" in ended) {
      const text = await explainSchedule(
        Path.from(schedule).direction(),
        ended,
        this.#fn,
        this.#options,
      );
      throw new ScheduleError(schedule, this.schedules, ended.error, text);
    }
    this.#firstSummary ||= summaryOf(ended);
    if (ended.drew || gapFinder?.hasMissed) this.complete = false;
    const isCounted = order === "steps" || path.overlaps;
    const text = textOf(ended.value);
    const occurrences = this.outcomes.get(text);
    if (occurrences === undefined) this.outcomes.set(text, { count: 1, schedule });
    else if (isCounted) occurrences.count++;
    if (isCounted) this.schedules++;
  }

  #found(path: Path, gap: number): void {
    this.hasPlainAwaits = true;
    path.offerGap(gap);
  }
}

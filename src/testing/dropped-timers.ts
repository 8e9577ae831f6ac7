/**
 * Timers of the platform that are pending when a run ends. A run drops them. But a package may remember that its timer
 * is pending, and then never starts it again: a clock that it caches stands still in all later runs, which pass falsely.
 *
 * So an exploration repeats a run that drops a new kind of timer. If the repetition does not start that timer, it
 * belongs to state outside the program. The way it has fired in that run decides what happens:
 * - A timer that has fired and ended is fired once more, and so is its kind at the end of every later run.
 * - An interval is carried over into every later run.
 * - Any other stays dropped, with a warning if later runs may miss it.
 *
 * Invariant: a timer fires after the end only if its kind has fired during a run. Any other may be a watchdog that exits.
 */

import { warnOnce } from "../runtime/options.ts";
import { firedAtEnd, type Timeout } from "./event-loop.ts";
import type { Options } from "./options.ts";
import { type Attempt, attempt, current, type Program } from "./run.ts";
import { seeded } from "./switches.ts";

/** The check of the runs of one exploration. */
export class DroppedTimers {
  readonly #options: Options;
  readonly #checked = new Set<string>();
  readonly #carried: Timeout[] = [];
  /** The remembered timers that stay dropped, each with the name of its run. */
  readonly #unreached = new Map<Timeout, string>();

  constructor(options: Options) {
    this.#options = { ...options, transcript: null, leaks: "abandon" };
  }

  /** Returns a program that takes over the intervals of earlier runs, and then calls `fn`. */
  carryInto<T>(fn: Program<T>): Program<T> {
    const program = () => {
      for (const timer of this.#carried) if (timer.isPending) current()?.adopt(timer);
      return fn();
    };
    // The report of a failure names the program.
    return Object.defineProperty(program, "name", { value: fn.name });
  }

  /** Reports whether a run needs a `check`. */
  needsCheck(ended: Attempt<unknown>): boolean {
    return this.#unreached.size > 0 || this.#uncheckedOf(ended).length > 0;
  }

  /** Checks the timers that the run called `name`, which has passed, has dropped or missed. */
  async check(
    name: string,
    ended: Attempt<unknown>,
    replay: () => Promise<Attempt<unknown>>,
  ): Promise<void> {
    for (const [timer, startedBy] of this.#unreached)
      if (timer.isPending && timer.dueMs <= ended.elapsedMs) warn(startedBy, timer);
    const unchecked = this.#uncheckedOf(ended);
    if (unchecked.length === 0) return;
    for (const { kind } of unchecked) this.#checked.add(kind);
    const again = await replay();
    // State that makes a run fail cannot cause a false pass, and repeat.ts reports it.
    if ("error" in again) return;
    const restarted = new Set(again.dropped.map(({ kind }) => kind));
    for (const timer of unchecked)
      if (timer.isPending && !restarted.has(timer.kind)) await this.#makeUpFor(name, timer);
  }

  #uncheckedOf({ dropped }: Attempt<unknown>): Timeout[] {
    return dropped.filter(({ kind }) => kind !== "" && !this.#checked.has(kind));
  }

  async #makeUpFor(name: string, timer: Timeout): Promise<void> {
    const { kind, firings } = timer;
    if (firings === undefined && !timer.repeats) {
      this.#unreached.set(timer, name);
      return;
    }
    if (timer.hasRepeated) this.#carried.push(timer);
    else if (firings?.hasStartedTimer === false && timer.delayMs <= firings.longestDelayMs) {
      const { dropped } = await attempt(seeded(0), () => timer.fire(), this.#options);
      if (!timer.isPending && !dropped.some((each) => each.kind === kind)) {
        firedAtEnd.set(kind, firings.longestDelayMs);
        return;
      }
    }
    warn(name, timer);
  }
}

function warn(name: string, timer: Timeout): void {
  warnOnce(
    `${name} left ${timer.name} pending that later runs do not start, so the runs depend on each other; create the timer's owner inside the program`,
    "GOROUTINE_KIT_DROPPED_TIMER",
  );
}

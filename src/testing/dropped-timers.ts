/**
 * Timers of the platform that are pending when a run ends. A run drops them. But a package may remember that its timer
 * is pending, and then never starts it again: a clock that it caches stands still in all later runs, which pass falsely.
 *
 * So an exploration repeats a run that drops a new kind of timer. If the repetition does not start that timer, it
 * belongs to state outside the program. It is then fired after all, and so is its kind at the end of every later run.
 *
 * Invariant: a timer that the program starts in each run never fires after the end. It may be a watchdog that exits.
 */

import { warnOnce } from "../runtime/options.ts";
import { NotRepeatableError } from "./errors.ts";
import { firedAtEnd, type Timeout } from "./event-loop.ts";
import type { Options } from "./options.ts";
import { type Attempt, attempt } from "./run.ts";
import { seeded } from "./switches.ts";

/** The check of the runs of one exploration. */
export class DroppedTimers {
  readonly #options: Options;
  readonly #checked = new Set<string>();

  constructor(options: Options) {
    this.#options = { ...options, transcript: null, leaks: "abandon" };
  }

  /** Reports whether a run has dropped a kind of timer that needs a `check`. */
  hasNewKind({ dropped }: Attempt<unknown>): boolean {
    return dropped.some(({ kind }) => kind !== "" && !this.#checked.has(kind));
  }

  /**
   * Checks the timers that the run called `name`, which has passed, has dropped.
   *
   * @throws {NotRepeatableError} if later runs would lack a repeating timer that reads the clock.
   */
  async check(
    name: string,
    { dropped }: Attempt<unknown>,
    replay: () => Promise<Attempt<unknown>>,
  ): Promise<void> {
    const unchecked = dropped.filter(({ kind }) => kind !== "" && !this.#checked.has(kind));
    for (const { kind } of unchecked) this.#checked.add(kind);
    const again = await replay();
    // State that makes a run fail cannot cause a false pass, and repeat.ts reports it.
    if ("error" in again) return;
    const restarted = new Set(again.dropped.map(({ kind }) => kind));
    for (const timer of unchecked)
      if (timer.isPending && !restarted.has(timer.kind)) await this.#fire(name, timer);
  }

  async #fire(name: string, timer: Timeout): Promise<void> {
    const { dropped, hasReadClock } = await attempt(seeded(0), () => timer.fire(), this.#options);
    if (!timer.isPending && !dropped.some(({ kind }) => kind === timer.kind)) {
      firedAtEnd.add(timer.kind);
      return;
    }
    const difference = `${name} started ${timer.name} that keeps repeating, and later runs do not`;
    if (hasReadClock)
      throw new NotRepeatableError(`${difference}, so a clock that it updates stands still`);
    warnOnce(
      `${difference}, so the runs depend on each other; create the timer's owner inside the program`,
      "GOROUTINE_KIT_DROPPED_TIMER",
    );
  }
}

/**
 * Keeps the timers that one run leaves pending from breaking the later runs of an exploration.
 *
 * A run drops its pending timers when it ends. Suppose that a package caches `Date.now()`, starts a timeout to clear
 * the cache, and remembers that this timeout is pending. If the first run drops it, the package never starts another.
 * Its clock then stands still in all later runs, which may pass although they should fail.
 *
 * Timers are of the same kind if their callbacks have the same name and source text. An exploration repeats a run that
 * drops a new kind of timer. If the repetition does not start that timer, it belongs to state outside the program:
 * - A timeout is fired once a run has reached it: one of its kind has fired, or a later run has outlasted it. If it
 *   neither restarts itself nor fails, its kind is fired at the end of every later run.
 * - A timer that repeats or restarts itself stays dropped, with a warning. In a later run, its function would see the
 *   objects of an earlier one and a clock that has gone back, and could fail a correct test.
 *
 * Invariant: a timer that no run has reached never fires. It may be a watchdog that exits the process.
 */

import { startTimer } from "../runtime/clock.ts";
import { warnOnce } from "../runtime/options.ts";
import { DeadlockError } from "./errors.ts";
import { firedAtEnd, type Timeout } from "./event-loop.ts";
import type { Options } from "./options.ts";
import { type Attempt, attempt } from "./run.ts";
import { seeded } from "./switches.ts";

/** The check of the runs of one exploration. */
export class DroppedTimers {
  readonly #options: Options;
  readonly #checked = new Set<string>();
  /** The remembered timeouts that no run has reached, each with the name of its run and its serial at that time. */
  readonly #unreached = new Map<Timeout, { readonly name: string; readonly serial: number }>();

  constructor(options: Options) {
    this.#options = { ...options, transcript: null, leaks: "abandon" };
  }

  /** Reports whether a run has outlasted a timeout of an earlier run, which `fireMissed` then deals with. */
  hasMissed(ended: Attempt<unknown>): boolean {
    return this.#unreached.size > 0 && this.#missedBy(ended).length > 0;
  }

  /** Fires the timeouts that a run has outlasted. They should have fired during that run, so the caller repeats it. */
  async fireMissed(ended: Attempt<unknown>): Promise<void> {
    for (const [timer, { name, serial }] of this.#missedBy(ended)) {
      this.#unreached.delete(timer);
      const atMs = Math.max(timer.dueMs, ended.elapsedMs);
      // A timeout that later runs have refreshed may never have been due.
      if (timer.serial !== serial) warn(name, timer);
      else if (timer.isPending) await this.#fire(name, timer, timer.delayMs, atMs);
    }
  }

  /** Reports whether a run has dropped a kind of timer that needs a `check`. */
  hasNewKind(ended: Attempt<unknown>): boolean {
    return this.#uncheckedOf(ended).length > 0;
  }

  /** Checks the timers that the run called `name`, which has passed, has dropped. */
  async check(
    name: string,
    ended: Attempt<unknown>,
    replay: () => Promise<Attempt<unknown>>,
  ): Promise<void> {
    const unchecked = this.#uncheckedOf(ended);
    for (const { kind } of unchecked) this.#checked.add(kind);
    const again = await replay();
    // State that makes a run fail cannot cause a false pass, and repeat.ts reports it.
    if ("error" in again) return;
    const droppedAgain = new Set(again.dropped.map(({ kind }) => kind));
    for (const timer of unchecked)
      if (timer.isPending && !droppedAgain.has(timer.kind)) await this.#makeUpFor(name, timer);
  }

  #missedBy(ended: Attempt<unknown>) {
    // A run that is in a deadlock would have waited for any referenced timer.
    const isWaiting = "error" in ended && ended.error instanceof DeadlockError;
    return [...this.#unreached].filter(
      ([timer]) =>
        timer.isPending && (timer.dueMs <= ended.elapsedMs || (isWaiting && timer.hasRef())),
    );
  }

  #uncheckedOf({ dropped }: Attempt<unknown>): Timeout[] {
    return dropped.filter(({ kind }) => kind !== "" && !this.#checked.has(kind));
  }

  async #makeUpFor(name: string, timer: Timeout): Promise<void> {
    const { firings, serial } = timer;
    if (timer.repeats) warn(name, timer);
    else if (firings === undefined) this.#unreached.set(timer, { name, serial });
    else if (firings.hasStartedTimer || timer.delayMs > firings.longestDelayMs) warn(name, timer);
    else await this.#fire(name, timer, firings.longestDelayMs, 0);
  }

  /** Fires a timeout at `atMs` in a run of its own. If it ends cleanly, later runs fire its kind up to `longestDelayMs`. */
  async #fire(name: string, timer: Timeout, longestDelayMs: number, atMs: number): Promise<void> {
    const { kind } = timer;
    const fire = async () => {
      if (atMs > 0) await new Promise<void>((resolve) => startTimer(atMs, resolve));
      timer.fire();
    };
    const ended = await attempt(seeded(0), fire, this.#options);
    const hasRestartedItself = timer.isPending || ended.dropped.some((each) => each.kind === kind);
    if (hasRestartedItself || "error" in ended) warn(name, timer);
    else firedAtEnd.set(kind, longestDelayMs);
  }
}

function warn(name: string, timer: Timeout): void {
  warnOnce(
    `${name} left ${timer.name} pending that later runs do not start, so the runs depend on each other; create the timer's owner inside the program`,
    "GOROUTINE_KIT_DROPPED_TIMER",
  );
}

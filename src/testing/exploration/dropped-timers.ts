/**
 * Keeps the timers that one run leaves pending from breaking later runs. An exploration (`explore` or `exploreAll`)
 * runs the program, which is the function under test, many times in one process. Each run has its own virtual clock,
 * which starts at 0, and drops its pending timers when it ends. But the state of imported modules lives on.
 *
 * Suppose that a package caches `Date.now()`, starts a timeout of 1000 ms to clear the cache, and remembers that this
 * timeout is pending. If run 1 drops it, the package never starts another. Its clock then stands still in all later
 * runs, which may pass although they should fail. If run 1 ends at 300 ms, this file repairs that as follows:
 * 1. Run 1 is repeated. A timer of the program would be started and dropped again. This one is not, so it belongs to
 *    state outside the program.
 * 2. It cannot simply be fired, since it might be a watchdog that exits the process. So it is only remembered.
 * 3. Run 5 lasts 1200 ms, so the timeout should have fired during it. This file now calls its callback, in an extra run
 *    that does nothing else. That clears the cache, and the exploration repeats run 5.
 * 4. From then on, a run that ends with such a timeout pending calls its callback instead of dropping it (`firedAtEnd`
 *    in event-loop.ts).
 *
 * Step 4 is left out, with a warning, if the callback fails or starts its timer again. An interval is never fired, and
 * gets the warning too. In a later run, the function of such a timer would see the objects of an earlier one and a
 * clock that has gone back, and could fail a correct test.
 *
 * Terms:
 * - Timers are of the same kind if their callbacks have the same name and source text. The kind is
 *   empty if the source is unknown, as for a promise's `resolve`. Such timers, like those of this
 *   package, are only counted, and never fired.
 * - A run has missed a remembered timeout if it lasted until that was due, or ended in a deadlock while that would have
 *   kept a process alive.
 * - A timeout is reached once a run has missed it, or if its own run has fired one of its kind with at least its delay.
 *
 * Invariant: a timeout that is not reached never fires.
 */

import { warnOnce } from "../../runtime/errors/warnings.ts";
import { startTimer } from "../../runtime/time/clock.ts";
import { DeadlockError } from "../errors/errors.ts";
import type { Options } from "../options.ts";
import { firedAtEnd, type Timeout } from "../platform/event-loop.ts";
import { seeded } from "../schedules/switches.ts";
import { type EndedRun, runToEnd } from "../simulation/run.ts";

/**
 * Deals with the dropped timers of one exploration. After each run, the caller first asks `hasMissed`. If so, it calls
 * `fireMissed` and discards the run. Otherwise, if the run has passed and `hasNewKind` is true, it calls `check`.
 */
export class DroppedTimers {
  readonly #options: Options;
  /** The kinds that `check` has dealt with. */
  readonly #checked = new Set<string>();
  /**
   * The remembered timeouts that are not reached yet. `name` is that of the run that dropped the timeout, for warnings.
   * `serial` is the number that it had then. It gets a new one whenever its `refresh` is called.
   */
  readonly #unreached = new Map<Timeout, { readonly name: string; readonly serial: number }>();

  /** The numbers of dropped timers without a kind that `checkOthers` has dealt with. */
  readonly #checkedCounts = new Set<number>();
  #hasLostTimer = false;

  constructor(options: Options) {
    this.#options = { ...options, transcript: null, leaks: "abandon" };
  }

  /** True if state outside the program still waits for a dropped timer, so that later runs have not started afresh. */
  get areRunsDependent(): boolean {
    return this.#hasLostTimer || this.#unreached.size > 0;
  }

  /** Reports whether the run that has `ended` has missed a timeout of an earlier run. */
  hasMissed(ended: EndedRun<unknown>): boolean {
    return this.#unreached.size > 0 && this.#missedBy(ended).length > 0;
  }

  /** Fires the timeouts that a run has missed. They should have fired during that run, so the caller repeats it. */
  async fireMissed(ended: EndedRun<unknown>): Promise<void> {
    for (const [timer, { name, serial }] of this.#missedBy(ended)) {
      this.#unreached.delete(timer);
      const atMs = Math.max(timer.dueMs, ended.elapsedMs);
      // A timeout that later runs have refreshed may never have been due.
      if (timer.serial !== serial) this.#giveUp(name, timer);
      else if (timer.isPending) await this.#fire(name, timer, timer.delayMs, atMs);
    }
  }

  /** Reports whether a run has dropped a kind of timer that needs a `check`. */
  hasNewKind(ended: EndedRun<unknown>): boolean {
    return this.#uncheckedOf(ended).length > 0;
  }

  /**
   * Repeats the run called `name`, which has passed, to find out which of its dropped timers belong to state outside
   * the program. Those are the ones that the repetition neither clears nor drops again.
   */
  async check(
    name: string,
    ended: EndedRun<unknown>,
    replay: () => Promise<EndedRun<unknown>>,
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

  /**
   * Like `check` for the timers without a kind. It repeats one run for each number of them, and
   * notes if that drops fewer.
   */
  async checkOthers(
    { droppedOthers }: EndedRun<unknown>,
    replay: () => Promise<EndedRun<unknown>>,
  ): Promise<void> {
    if (this.#checkedCounts.has(droppedOthers)) return;
    this.#checkedCounts.add(droppedOthers);
    if ((await replay()).droppedOthers < droppedOthers) this.#hasLostTimer = true;
  }

  #missedBy(ended: EndedRun<unknown>) {
    // A run that is in a deadlock would have waited for any referenced timer.
    const isWaiting = "error" in ended && ended.error instanceof DeadlockError;
    return [...this.#unreached].filter(
      ([timer]) =>
        timer.isPending && (timer.dueMs <= ended.elapsedMs || (isWaiting && timer.hasRef())),
    );
  }

  #uncheckedOf({ dropped }: EndedRun<unknown>): Timeout[] {
    return dropped.filter(({ kind }) => kind !== "" && !this.#checked.has(kind));
  }

  /**
   * Deals with a dropped timer that belongs to state outside the program. `firings` describes the timers of its kind
   * that fired in the run that dropped it. The cases are, in order:
   * - It is an interval: warn.
   * - None of its kind fired: remember it until a run misses it.
   * - One of them started a timer, as a debounce does, or all had shorter delays, so that it is not reached: warn.
   * - Otherwise it is reached: fire it now.
   */
  async #makeUpFor(name: string, timer: Timeout): Promise<void> {
    const { firings, serial } = timer;
    if (timer.repeats) this.#giveUp(name, timer);
    else if (firings === undefined) this.#unreached.set(timer, { name, serial });
    else if (firings.hasStartedTimer || timer.delayMs > firings.longestDelayMs)
      this.#giveUp(name, timer);
    else await this.#fire(name, timer, firings.longestDelayMs, 0);
  }

  /**
   * Calls the callback of a timeout in an extra run, at the virtual time `atMs`. If it neither fails nor restarts the
   * timer, each later run ends by firing its pending timeouts of this kind whose delay is at most `longestDelayMs`.
   */
  async #fire(name: string, timer: Timeout, longestDelayMs: number, atMs: number): Promise<void> {
    const { kind } = timer;
    const fire = async () => {
      if (atMs > 0) await new Promise<void>((resolve) => startTimer(atMs, resolve));
      timer.fire();
    };
    const ended = await runToEnd(seeded(0), fire, this.#options);
    const hasRestartedItself = timer.isPending || ended.dropped.some((each) => each.kind === kind);
    if (hasRestartedItself || "error" in ended) this.#giveUp(name, timer);
    else firedAtEnd.set(kind, longestDelayMs);
  }

  #giveUp(name: string, timer: Timeout): void {
    this.#hasLostTimer = true;
    warnOnce(
      `${name} left ${timer.name} pending that later runs do not start, so the runs depend on each other; create the timer's owner inside the program`,
      "GOROUTINE_KIT_DROPPED_TIMER",
    );
  }
}

/**
 * The check for leaks at the end of a simulation (left-behind.ts).
 *
 * Invariant: the verdict is reached at once. The lines of the report take microtasks, so they are found after the run.
 */

import { parkedWaits } from "../../runtime/diagnostics/report.ts";
import { locateWaits } from "../../runtime/diagnostics/wait-stacks.ts";
import { hasOnlyDaemons, liveCount, liveGoroutines } from "../../runtime/goroutines/live.ts";
import { sched } from "../../runtime/running.ts";
import { addObserver, type Wait } from "../../runtime/scheduler/observer.ts";
import type { Waiter } from "../../runtime/scheduler/waiter.ts";
import { LeakError } from "../errors/errors.ts";
import { LEAK_ADVICE } from "../errors/hints.ts";
import { type Origin, replay } from "../errors/origin.ts";
import { adviceFor, canBlockForever, isDaemon, type Parked, reportOf } from "./left-behind.ts";
import { parkedInRun } from "./outsiders.ts";
import { WaitSites } from "./wait-sites.ts";

/**
 * The steps that callbacks get after the program has returned. A loop that polls with
 * `setImmediate` has no last one.
 */
const STEPS_AFTER_RETURN = 1000;
/** The steps that they get if plain async functions keep blocking, and so may be at work. */
const MOST_STEPS_AFTER_RETURN = 100_000;
/** Functions that take turns may all be ready at one step, so they must be seen not to block for this many. */
const QUIET_STEPS = 16;

export type LeakReport = (origin: Origin) => Promise<LeakError>;

export class RunLeaks {
  readonly #maxSteps: number;
  readonly #sites: WaitSites | undefined;
  readonly #stopObserving: (() => void) | undefined;
  #returnedAt = 0;
  #lastStep = 0;

  constructor(recordedWaits: number | undefined, maxSteps: number) {
    this.#maxSteps = maxSteps;
    if (recordedWaits === undefined) return;
    const sites = (this.#sites = new WaitSites());
    sites.begin(recordedWaits);
    this.#stopObserving = addObserver({ parked: (wait) => sites.record(wait as Wait) });
  }

  stop(): void {
    this.#stopObserving?.();
  }

  returned(steps: number): void {
    this.#returnedAt = steps;
    this.#lastStep = steps + STEPS_AFTER_RETURN;
  }

  /** Reports whether a run whose program has returned should end, although further steps are possible. */
  hasRunEnough(steps: number): boolean {
    const limit = Math.min(this.#returnedAt + MOST_STEPS_AFTER_RETURN, this.#maxSteps);
    if (steps < Math.min(this.#lastStep - QUIET_STEPS, limit) || !hasOnlyDaemons()) return false;
    if (this.#hasStrays(parkedInRun())) this.#lastStep = steps + STEPS_AFTER_RETURN;
    return steps >= Math.min(this.#lastStep, limit);
  }

  /** Returns null if nothing has leaked. */
  find(hasTimers: boolean): LeakReport | null {
    const parked = parkedInRun();
    if (hasOnlyDaemons() && !this.#hasStrays(parked)) return null;
    const goroutines = liveGoroutines().filter((g) => !isDaemon(g));
    const found = parkedWaits().filter(({ waiter }) =>
      goroutines.length > 0 ? parked.has(waiter) : this.#isStray(waiter, parked),
    );
    return async (origin) => {
      const located = (await locateWaits(goroutines, found)) ?? found;
      const waits = located.filter(({ waiter }) => !isDaemon(waiter.owner));
      const leaks = { goroutines, waits, parked };
      const advice = adviceFor(leaks, hasTimers, LEAK_ADVICE);
      return new LeakError(reportOf(leaks, this.#sites), `\n${advice}\n(${replay(origin)})`);
    };
  }

  #hasStrays(parked: Parked): boolean {
    return parked.keys().some((w) => this.#isStray(w, parked));
  }

  /** Reports whether a wait has leaked, given that only daemons are alive. */
  #isStray(w: Waiter, parked: Parked): boolean {
    // Without async contexts, a wait with no known goroutine may be that of a daemon.
    const isInDoubt = sched.ambient === null && w.owner === null && liveCount() > 0;
    return canBlockForever(w, parked.get(w)) && !isDaemon(w.owner) && !isInDoubt;
  }
}

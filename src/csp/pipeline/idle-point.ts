/**
 * Detects an idle point: a moment at which everything that was ready has run, so that only timers and I/O can wake
 * anything. `broadcast` uses it to tell a reader that is slow from one that has not had a chance to run.
 *
 * It polls the scheduler, in one of three ways:
 * - In a real run, it polls once the microtasks have run. If goroutines are still ready then, they wait for the next
 *   time slice, which begins in a macrotask. So the next poll takes a macrotask too.
 * - A simulation that takes steps (`sched.stepping`) runs one goroutine at a time, and lets the microtasks run between
 *   steps. So it polls after the microtasks each time.
 * - A simulation that keeps the real order begins its time slices itself, without macrotasks. So it polls with a
 *   virtual timer of 0 ms.
 *
 * Invariants:
 * - Where there is `process.nextTick`, the idle point comes before the next timer or I/O callback. The exception is a
 *   time slice that ends meanwhile, since the event loop runs such callbacks before the remaining goroutines.
 * - In a program that is never idle, it is declared after a limited number of polls since the latest `expect`.
 * - In a simulation it takes no time, and comes before `allBlocked` returns, because the simulation first lets the
 *   microtasks run and fires all timers that are due.
 */

import { afterMicrotasks, macrotask } from "../../runtime/platform/tasks.ts";
import { sched } from "../../runtime/running.ts";
import { isIdle } from "../../runtime/scheduler/scheduler.ts";
import { startTimer } from "../../runtime/time/clock.ts";

/** The limits on polls. There is one poll per time slice or, in a simulation that takes steps, about one per step. */
const MOST_SLICES = 8;
const MOST_STEPS = 1000;

export class IdlePoint {
  readonly #onIdle: () => void;
  #isAwaited = false;
  #wasIdle = false;
  #polls = 0;

  constructor(onIdle: () => void) {
    this.#onIdle = onIdle;
  }

  /**
   * Calls `onIdle` once at the next idle point, however often this is called until then. Each call restarts the count
   * of polls.
   */
  expect(): void {
    this.#polls = 0;
    this.#wasIdle = false;
    if (this.#isAwaited) return;
    this.#isAwaited = true;
    this.#nextPoll(afterMicrotasks);
  }

  /** Records progress that the scheduler does not show, so that the previous poll no longer counts as idle. */
  interrupt(): void {
    this.#wasIdle = false;
  }

  #nextPoll(outsideSimulation: (next: () => void) => void): void {
    if (sched.stepping) afterMicrotasks(this.#check);
    else if (sched.simulated) startTimer(0, this.#check);
    else outsideSimulation(this.#check);
  }

  readonly #check = (): void => {
    // Idle twice in a row, since a wake-up may be put off until the microtasks have run, as by `process.nextTick`.
    const isQuiet = isIdle() && (this.#wasIdle || sched.stepping);
    this.#wasIdle = isIdle();
    if (isQuiet || ++this.#polls > (sched.stepping ? MOST_STEPS : MOST_SLICES)) {
      this.#isAwaited = false;
      this.#onIdle();
    } else this.#nextPoll(this.#wasIdle ? afterMicrotasks : macrotask);
  };
}

/**
 * Detects an idle point: a moment at which everything that was ready has run, so that only timers and I/O can wake
 * anything. `broadcast` uses it to tell a reader that is slow from one that has not had a chance to run. It works by
 * polling the scheduler.
 *
 * Invariants:
 * - It comes before the next timer or I/O callback, unless the scheduler has ended a time slice meanwhile.
 * - In a program that is never idle, it is declared after a limited number of polls.
 * - In a simulation it takes no time, and comes before `allBlocked` returns.
 */

import { startTimer } from "../../runtime/clock.ts";
import { afterMicrotasks, macrotask } from "../../runtime/platform/tasks.ts";
import { sched } from "../../runtime/running.ts";
import { isIdle } from "../../runtime/scheduler.ts";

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

  /** Calls `onIdle` once at the next idle point, however often this is called until then. */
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

/**
 * A lull: the moment at which all that was ready has run, and only timers and I/O can wake anything.
 *
 * Invariants:
 * - It comes before the next timer or I/O callback, unless the scheduler has ended a time slice meanwhile.
 * - In a program that is never idle, it is declared after a limited number of rounds.
 * - In a simulation it takes no time, and comes before `allBlocked` returns.
 */

import { startTimer } from "../../runtime/clock.ts";
import { afterMicrotasks, macrotask } from "../../runtime/platform/tasks.ts";
import { sched } from "../../runtime/running.ts";
import { isIdle } from "../../runtime/scheduler.ts";

/** A round is a time slice or, in a simulation that takes steps, about one step. */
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

  /** Calls `onIdle` at the next lull, once however often this is called before. */
  expect(): void {
    this.#polls = 0;
    this.#wasIdle = false;
    if (this.#isAwaited) return;
    this.#isAwaited = true;
    this.#nextPoll(afterMicrotasks);
  }

  /** Records progress that the scheduler does not show, so the current round is no lull. */
  interrupt(): void {
    this.#wasIdle = false;
  }

  #nextPoll(outsideSimulation: (next: () => void) => void): void {
    if (sched.stepping) afterMicrotasks(this.#check);
    else if (sched.simulated) startTimer(0, this.#check);
    else outsideSimulation(this.#check);
  }

  readonly #check = (): void => {
    // Idle twice in a row, since a wake-up may be put off until the promise jobs have run, as by `process.nextTick`.
    const isQuiet = isIdle() && (this.#wasIdle || sched.stepping);
    this.#wasIdle = isIdle();
    if (isQuiet || ++this.#polls > (sched.stepping ? MOST_STEPS : MOST_SLICES)) {
      this.#isAwaited = false;
      this.#onIdle();
    } else this.#nextPoll(this.#wasIdle ? afterMicrotasks : macrotask);
  };
}

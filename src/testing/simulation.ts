/**
 * One run of a program in virtual time, with all choices determined by a seed.
 *
 * Terms:
 * - A step runs one ready goroutine until it waits again or ends, or fires one timer.
 * - A goroutine is durably blocked if only another goroutine or a timer of the run can wake it (the term of Go's
 *   testing/synctest). All parked goroutines are. A goroutine that awaits the platform, such as fetch, a file or
 *   setTimeout, is not, and a simulation cannot see that.
 *
 * Invariants:
 * - Each step is drawn from all ready goroutines and all due timers.
 * - Time moves only when no goroutine is ready, no timer is due and all promise jobs have run; and, with the option
 *   `stepMs`, by a little at each step.
 * - The event loop does not turn during a run, unless `external` asks for it. So no promise of the platform settles
 *   in a run, which would make two runs of one seed differ. (In a browser it does turn: there is no other way to know
 *   that promise jobs have run.)
 * - However a run ends, the clock, the random numbers, the goroutines and the waits of the program around it are
 *   restored, and nothing that the run leaves behind goes on.
 */

import { swapClock } from "../runtime/clock.ts";
import { Goroutine, spawn } from "../runtime/goroutine.ts";
import { abandonGoroutines, emptyWorld, liveCount, swapWorld } from "../runtime/live.ts";
import { watch } from "../runtime/observer.ts";
import { ambient, setRunning } from "../runtime/owner.ts";
import { PanicError, swapPanicHandler } from "../runtime/panic.ts";
import { afterMicrotasks } from "../runtime/platform.ts";
import {
  type Chooser,
  randomBelow,
  randomUnit,
  restoreRandom,
  seedRandom,
  swapChooser,
} from "../runtime/random.ts";
import { dump, snapshot } from "../runtime/report.ts";
import { type GoroutineFunction, type Runnable } from "../runtime/runqueue.ts";
import {
  beginSimulation,
  endSimulation,
  heldAt,
  heldCount,
  parkAsync,
  ready,
  release,
} from "../runtime/scheduler.ts";
import { type Owner, START, swapWaits, VALUE, type Waiter, WaitQueue } from "../runtime/waiter.ts";
import { abandonWaits, parkedWaiters } from "./abandon.ts";
import {
  DeadlockError,
  LeakError,
  type Origin,
  replay,
  StepLimitError,
  TimeLimitError,
} from "./errors.ts";
import type { Options } from "./options.ts";
import { drawSchedule, even, type Schedule } from "./schedule.ts";
import { ownerOf, Transcript } from "./transcript.ts";
import { VirtualClock } from "./virtual-clock.ts";

/** The outcome of a run. The error is created where the caller awaits it, so that the stack trace leads there. */
type Outcome<T> = { readonly value: T } | { readonly error: () => unknown };

// The number of steps of generators and timers before the promise jobs that they caused get their turn; the same as
// in the real run queue.
const STEPS_PER_JOB = 64;

/** Returns the function of the main goroutine, which calls `finish` with the program's result. */
export type MainOf<T> = (finish: (value: T) => void) => GoroutineFunction;

export class Simulation<T> {
  readonly origin: Origin;
  steps = 0;
  /** Makes the choices if no seed does. */
  readonly #chooser: Chooser | null;
  readonly #clock: VirtualClock = new VirtualClock();
  readonly #options: Options;
  readonly #transcript: Transcript | null;
  #schedule: Schedule | null = null;
  /** Restores the program around the run, and reports the outcome. */
  #leave: () => void = () => {};
  #outcome: Outcome<T> | null = null;
  #resolve: (outcome: Outcome<T>) => void = () => {};
  // Whether `#goOn` was scheduled.
  #draining = false;
  // The number of platform promises that the run waits for, and the goroutines that await them.
  #unsettled = 0;
  readonly #external = new WaitQueue("external", { describe: () => "" });

  constructor(origin: Origin, options: Options, chooser: Chooser | null = null) {
    this.origin = origin;
    this.#chooser = chooser;
    this.#options = options;
    this.#transcript = options.transcript === null ? null : new Transcript(options.transcript);
  }

  get seed(): number {
    return typeof this.origin === "number" ? this.origin : 0;
  }

  get elapsedMs(): number {
    return this.#clock.now();
  }

  /** Runs the program to its end. */
  async run(mainOf: MainOf<T>): Promise<T> {
    // Goroutines outside the simulation that are ready run first, so that none of them runs inside.
    await new Promise<void>((resolve) => afterMicrotasks(resolve));
    const outcome = await new Promise<Outcome<T>>((resolve) => {
      this.#resolve = resolve;
      this.#enter();
      spawn(
        mainOf((value) => {
          this.#outcome ??= { value };
        }),
        [],
      );
      this.#drain();
    });
    if ("error" in outcome) throw outcome.error();
    return outcome.value;
  }

  // ------------------------------------------------------------------------------------ the world

  #enter(): void {
    const clock = swapClock(this.#clock);
    const random = seedRandom(this.seed);
    const chooser = swapChooser(this.#chooser);
    this.#schedule = this.#chooser === null ? drawSchedule() : even;
    const world = swapWorld(emptyWorld());
    const outsiders = parkedWaiters();
    const waits = swapWaits({ occupied: [], lastId: 0 });
    const handler = swapPanicHandler((owner, cause) => this.#panicked(owner, cause));
    const stopTranscript = this.#transcript?.start();
    beginSimulation();
    this.#leave = () => {
      abandonWaits(outsiders);
      abandonGoroutines();
      endSimulation();
      stopTranscript?.();
      swapPanicHandler(handler);
      swapWaits(waits);
      swapWorld(world);
      swapChooser(chooser);
      restoreRandom(random);
      swapClock(clock);
      this.#resolve(this.#outcome as Outcome<T>);
    };
  }

  /** Ends the run with an error, unless it has failed already. */
  #fail(error: () => unknown): void {
    if (this.#outcome === null || "value" in this.#outcome) this.#outcome = { error };
  }

  #panicked(owner: Owner, cause: unknown): void {
    this.#fail(() => new PanicError(owner, cause, `\n(${replay(this.origin)})`));
  }

  // ------------------------------------------------------------------------------------ the steps

  #drain(): void {
    if (this.#draining) return;
    this.#draining = true;
    afterMicrotasks(this.#goOn);
  }

  readonly #goOn = (): void => {
    this.#draining = false;
    setRunning(null);
    try {
      this.#takeSteps();
    } catch (error) {
      // Only the `transcript` function can throw.
      this.#fail(() => error);
      this.#leave();
    }
  };

  /** Takes steps until promise jobs must run. Those that were due have run. */
  #takeSteps(): void {
    let drained = true;
    for (let steps = 0; steps < STEPS_PER_JOB; steps++) {
      if (this.#unsettled > 0) return; // `pauseFor` goes on
      const over = this.#over();
      if (!drained && (over || this.#idle)) break;
      if (over) {
        this.#finish();
        return;
      }
      if (this.#idle) this.#jump();
      else if (this.steps >= this.#options.maxSteps) this.#refuseStep();
      else if (this.#step()) break;
      else drained = false;
    }
    this.#drain();
  }

  get #idle(): boolean {
    return heldCount() === 0 && this.#clock.dueCount === 0;
  }

  #over(): boolean {
    if (this.#outcome === null) return false;
    return "error" in this.#outcome || this.#options.leaks === "abandon" || this.#idle;
  }

  /** Takes one step. Returns whether promise jobs follow from it. */
  #step(): boolean {
    if (this.#options.stepMs > 0 && this.#outcome === null) this.#passTime();
    const held = heldCount();
    const choice = (this.#schedule as Schedule).choose(
      held + this.#clock.dueCount,
      this.#goroutineAt,
    );
    this.steps++;
    if (choice >= held) {
      this.#transcript?.timerStep(this.steps, this.elapsedMs);
      if (watch !== null) watch.stepped(null);
      this.#clock.fireDue(choice - held);
      return false;
    }
    const w = heldAt(choice);
    this.#transcript?.goroutineStep(this.steps, this.elapsedMs, w);
    if (watch !== null) watch.stepped(ownerOf(w));
    release(choice);
    if (w instanceof Goroutine) return false;
    // Only this goroutine runs until the promise jobs are done, so all of them belong to it.
    if (ambient === null) setRunning(ownerOf(w));
    return true;
  }

  /** Passes the time of a step. If all schedules are tried, that is either none or the time until the next timer. */
  #passTime(): void {
    const { stepMs, maxTimeMs } = this.#options;
    const leftMs = maxTimeMs - this.elapsedMs;
    if (this.#chooser === null) this.#clock.pass(Math.min(randomUnit() * stepMs, leftMs));
    else if (this.#clock.dueCount === 0) {
      const untilNextMs = this.#clock.nextMs - this.elapsedMs;
      if (untilNextMs <= Math.min(stepMs, leftMs) && randomBelow(2) === 1) this.#clock.advance();
    }
  }

  /** Returns the goroutine id of the candidate at `index`; 0 for timers, which come last. */
  readonly #goroutineAt = (index: number): number => {
    if (index >= heldCount()) return 0;
    const w = heldAt(index);
    // The same as ownerOf, but cheaper.
    return (w.mode <= START ? (w as Runnable) : (w as Waiter).owner)?.id ?? 0;
  };

  #jump(): void {
    const { origin } = this;
    const { nextMs } = this.#clock;
    const { maxTimeMs } = this.#options;
    if (nextMs === Number.POSITIVE_INFINITY) {
      const goroutines = snapshot();
      this.#fail(() => new DeadlockError(origin, goroutines));
    } else if (nextMs > maxTimeMs) {
      const text = dump();
      this.#fail(() => new TimeLimitError(origin, maxTimeMs, nextMs, text));
    } else this.#clock.advance();
  }

  #refuseStep(): void {
    const { origin } = this;
    const { maxSteps } = this.#options;
    const text = dump();
    this.#fail(() => new StepLimitError(origin, maxSteps, text));
  }

  #finish(): void {
    this.#transcript?.endStep();
    if (this.#options.leaks === "fail" && liveCount() > 0) {
      const text = dump();
      this.#fail(() => new LeakError(text, `\n(${replay(this.origin)})`));
    }
    this.#leave();
  }

  // ----------------------------------------------------------------------------- platform promises

  /** Stops the run until `promise`, which the platform settles, has settled. */
  async pauseFor<R>(promise: PromiseLike<R>): Promise<R> {
    const resumed = parkAsync<void>(this.#external, VALUE);
    this.#unsettled++;
    const goOn = () => {
      if (--this.#unsettled > 0) return;
      // In the order of the calls, not of the settling.
      this.#external.drain(ready);
      this.#drain();
    };
    promise.then(goOn, goOn);
    await resumed;
    return promise;
  }
}

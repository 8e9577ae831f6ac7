/**
 * Finds the gaps (schedule.ts) that `exploreAll` must try after a step, by counting the promise jobs that follow it.
 *
 * Terms:
 * - A piece is a promise job, or the code that a step runs at once. An epilogue (runtime/goroutine.ts) is none, unless
 *   the program can see it.
 *
 * Invariants:
 * - A gap is found if a goroutine is ready at its end while a piece of the step is still to run.
 * - A resumption is a promise job. If it is the step's only piece, the gap before it is left out: a second resumption
 *   would only queue up behind it, and a step that runs at once might as well be chosen first. That gap does count if the
 *   piece awaits an older promise, which the second resumption may settle, or if such a step may queue jobs behind it.
 */

import { collectExitCallbacks, type ExitCallbacks } from "../runtime/goroutine.ts";
import { postponedAt, postponedCount, READY } from "../runtime/scheduler.ts";
import { START } from "../runtime/waiter.ts";
import { enqueueMicrotask, watchPromises } from "./host.ts";
import { MICROTASKS, TICKS } from "./schedule.ts";

function isRunnablePostponed(): boolean {
  for (let i = postponedCount() - 1; i >= 0; i--) if (postponedAt(i).mode <= START) return true;
  return false;
}

/**
 * The traits of a program that make more gaps count, in all its runs: it can see its epilogues, or a step that runs at
 * once (a start or a generator's) has further pieces.
 */
export type Traits = Set<"sees epilogues" | "queues jobs at once">;

/** The way in which a step begins: as a promise job, at once, or among the jobs of the step before. */
export type Beginning = "job" | "at once" | "overlap";

export class OffsetFinder {
  /** True if there may be gaps that were not found. */
  hasMissed = false;
  readonly #traits: Traits;
  readonly #found: (offset: number) => void;
  readonly #exitCallbacks: ExitCallbacks = { promises: new Set(), areSeen: false };
  /** The promises that the current step has created. */
  readonly #createdInStep = new Set<unknown>();
  #awaitsOlder = false;
  #microtasks = 0;
  #visible = 0;

  /** Adds to `traits` what the run shows. */
  constructor(traits: Traits, found: (offset: number) => void) {
    this.#traits = traits;
    this.#found = found;
  }

  /** Starts to count promise jobs. Returns a function that stops it. */
  start(): () => void {
    const countsExitCallbacks = this.#traits.has("sees epilogues");
    const stop = watchPromises({
      init: (promise, parent) => {
        this.#createdInStep.add(promise);
        if (parent !== undefined && parent !== READY && !this.#createdInStep.has(parent))
          this.#awaitsOlder = true;
      },
      before: (promise) => {
        this.#microtasks++;
        if (!this.#exitCallbacks.promises.delete(promise) || countsExitCallbacks) this.#visible++;
      },
    });
    this.hasMissed = stop === undefined;
    collectExitCallbacks(this.#exitCallbacks);
    return () => {
      if (this.#exitCallbacks.areSeen) this.#traits.add("sees epilogues");
      collectExitCallbacks(null);
      stop?.();
    };
  }

  /** Notes that a step follows another with no gap at all, as those after a generator do in the order `"steps"`. */
  skipOffset(): void {
    enqueueMicrotask(() => {
      // This job is one itself.
      this.#microtasks--;
      if (--this.#visible > 0) this.#traits.add("queues jobs at once");
    });
  }

  /** Watches the promise jobs of a step, then calls `done`. */
  follow(beginning: Beginning, hasTicks: () => boolean, done: () => void): void {
    const open: number[] = [];
    const isOvertaken = this.#traits.has("queues jobs at once") && isRunnablePostponed();
    let visible = beginning === "job" ? 0 : 1;
    /** The number of rounds up to the last piece that another step may precede. */
    let lastBusy = 0;
    this.#createdInStep.clear();
    this.#awaitsOlder = false;
    const startBatch = (batch: number) => {
      if (postponedCount() > 0) open.push(batch);
      [this.#microtasks, this.#visible] = [0, 0];
      enqueueMicrotask(() => endBatch(batch + 1));
    };
    const endBatch = (batches: number) => {
      // This job is one itself.
      const [microtasks, newVisible] = [this.#microtasks - 1, this.#visible - 1];
      visible += newVisible;
      if (newVisible > 0 && (visible > 1 || isOvertaken || this.#awaitsOlder)) lastBusy = batches;
      if (microtasks > 0) return startBatch(batches);
      for (const batch of open) {
        if (batch >= lastBusy && !hasTicks()) break;
        if (beginning === "at once") this.#traits.add("queues jobs at once");
        if (MICROTASKS + batch < TICKS) this.#found(MICROTASKS + batch);
        else this.hasMissed = true;
      }
      done();
    };
    startBatch(0);
  }

  /** Notes that `batches` batches of ticks have run since the step, and that their jobs have not. */
  ticked(batches: number): void {
    if (postponedCount() > 0) this.#found(TICKS + batches);
  }
}

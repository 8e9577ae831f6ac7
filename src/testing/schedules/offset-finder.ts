/**
 * Finds the microtask offsets (schedule.ts) that `exploreAll` must try after a step.
 *
 * A goroutine that awaits an ordinary promise continues in a microtask, which the simulation does not schedule. In a
 * real run, another goroutine can run before that microtask. To try each such interleaving, `exploreAll` must know how
 * many there are, so this file counts the microtasks that follow a step.
 *
 * Suppose that goroutines A and B are both ready to start, and that the step starts A:
 *
 *     A: const seen = count; await null; await null; count = seen + 1;
 *     B: count++;
 *
 * A reads `count` at once and queues microtask A1, which queues A2, which writes `count`. B can start at three points:
 *
 *     offset 0 batches:  A reads, B, A1, A2 writes    B's update is lost
 *     offset 1 batch:    A reads, A1, B, A2 writes    B's update is lost
 *     DRAINED:           A reads, A1, A2 writes, B    both updates count
 *
 * The first run uses DRAINED. Meanwhile, `follow` queues a marker microtask behind each batch, and promise hooks count
 * the microtasks between two markers: one (A1), one (A2), and then none. B was ready before both batches, so the finder
 * reports the offsets 0 and 1, and later runs try them.
 *
 * Only visible work counts: a microtask, or the code that a step runs synchronously. The exception
 * is an exit callback (runtime/goroutines/goroutine.ts), which only records that a goroutine has
 * ended. It is visible only if the program can tell whether it has run.
 *
 * Invariants:
 * - An offset is reported if another goroutine is ready at that point, and visible work of the step is still to run.
 * - An async goroutine resumes in a microtask. If that is the step's only visible work, the offset before it is left
 *   out, because it gives no new order: a second resumption would only queue up behind it, and a step that runs
 *   synchronously might as well have been chosen first. That offset does count if the microtask awaits an older
 *   promise, which the second resumption may settle, or if a synchronous step may queue microtasks behind it.
 */

import { collectExitCallbacks, type ExitCallbacks } from "../../runtime/goroutines/goroutine.ts";
import { postponedAt, postponedCount, READY } from "../../runtime/scheduler/scheduler.ts";
import { START } from "../../runtime/scheduler/waiter.ts";
import { enqueueMicrotask, watchPromises } from "../platform/host.ts";
import { MICROTASKS, TICKS } from "./schedule.ts";

/** Reports whether a ready goroutine would run synchronously: a generator, or one that has not started. */
function isRunnablePostponed(): boolean {
  for (let i = postponedCount() - 1; i >= 0; i--) if (postponedAt(i).mode <= START) return true;
  return false;
}

/**
 * Facts about a program that make more offsets count. Once a run has shown one, it applies to all later runs.
 * - `"sees exit callbacks"`: the program can tell whether its exit callbacks have run.
 * - `"queues microtasks at once"`: a synchronous step (a start, or a step of a generator) queues visible microtasks.
 */
export type Traits = Set<"sees exit callbacks" | "queues microtasks at once">;

/** The start of a step: in a microtask of its own, synchronously, or among the microtasks of the previous step. */
export type Beginning = "microtask" | "at once" | "overlap";

export class OffsetFinder {
  /** True if there may be offsets that were not found. */
  hasMissed = false;
  readonly #traits: Traits;
  readonly #found: (offset: number) => void;
  readonly #exitCallbacks: ExitCallbacks = { promises: new Set(), areSeen: false };
  /** The promises that the current step has created. */
  readonly #createdInStep = new Set<unknown>();
  #awaitsOlder = false;
  /** The microtasks that have run in the current batch, and how many of them were visible. */
  #microtasks = 0;
  #visible = 0;

  /** Adds the facts that the run shows to `traits`, and calls `found` with each offset to try. */
  constructor(traits: Traits, found: (offset: number) => void) {
    this.#traits = traits;
    this.#found = found;
  }

  /** Starts to count microtasks. Returns a function that stops it. */
  start(): () => void {
    const countsExitCallbacks = this.#traits.has("sees exit callbacks");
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
      if (this.#exitCallbacks.areSeen) this.#traits.add("sees exit callbacks");
      collectExitCallbacks(null);
      stop?.();
    };
  }

  /**
   * Notes that a step directly follows another, with no microtasks between them. In the order `"steps"`, this happens
   * after a generator or a timer.
   */
  skipOffset(): void {
    enqueueMicrotask(() => {
      // Don't count this marker microtask.
      this.#microtasks--;
      if (--this.#visible > 0) this.#traits.add("queues microtasks at once");
    });
  }

  /** Counts the microtasks of a step, batch by batch, until none is left. Then reports the offsets and calls `done`. */
  follow(beginning: Beginning, hasTicks: () => boolean, done: () => void): void {
    // The batches before which another goroutine was ready.
    const open: number[] = [];
    const isOvertaken = this.#traits.has("queues microtasks at once") && isRunnablePostponed();
    let visible = beginning === "microtask" ? 0 : 1;
    /** The number of batches up to the last visible microtask that another step may precede. */
    let lastBusy = 0;
    this.#createdInStep.clear();
    this.#awaitsOlder = false;
    const startBatch = (batch: number) => {
      if (postponedCount() > 0) open.push(batch);
      [this.#microtasks, this.#visible] = [0, 0];
      enqueueMicrotask(() => endBatch(batch + 1));
    };
    const endBatch = (batches: number) => {
      // Don't count this marker microtask.
      const [microtasks, newVisible] = [this.#microtasks - 1, this.#visible - 1];
      visible += newVisible;
      if (newVisible > 0 && (visible > 1 || isOvertaken || this.#awaitsOlder)) lastBusy = batches;
      if (microtasks > 0) return startBatch(batches);
      for (const batch of open) {
        if (batch >= lastBusy && !hasTicks()) break;
        if (beginning === "at once") this.#traits.add("queues microtasks at once");
        if (MICROTASKS + batch < TICKS) this.#found(MICROTASKS + batch);
        else this.hasMissed = true;
      }
      done();
    };
    startBatch(0);
  }

  /** Notes that `batches` batches of ticks have run since the step, and that their microtasks have not. */
  ticked(batches: number): void {
    if (postponedCount() > 0) this.#found(TICKS + batches);
  }
}

/**
 * Finds the gaps (schedule.ts) that `exploreAll` must try after a step, by counting the promise jobs that follow it.
 *
 * Invariants:
 * - A gap is found if a goroutine is ready at its end while code of the step is still to run.
 * - A step that runs in one piece has no gaps. Jobs that only report a goroutine's end, or pass the result of one
 *   promise on to another, are no pieces.
 * - The exception is a resumption in a program with plain awaits. A goroutine that needs no job to run can come just
 *   before its job, and so have it among its own.
 */

import { collectEpilogues } from "../runtime/goroutine.ts";
import { heldAt, heldCount } from "../runtime/scheduler.ts";
import { START } from "../runtime/waiter.ts";
import { queueJob, watchPromises } from "./host.ts";
import { ROUNDS, TICKS } from "./schedule.ts";

function isRunnableHeld(): boolean {
  for (let i = heldCount() - 1; i >= 0; i--) if (heldAt(i).mode <= START) return true;
  return false;
}

export class GapFinder {
  /** Whether there may be gaps that were not found. */
  hasMissed = false;
  readonly #hasPlainAwaits: boolean;
  readonly #found: (gap: number) => void;
  readonly #epilogues = new Set<unknown>();
  #jobs = 0;
  #pieces = 0;

  constructor(hasPlainAwaits: boolean, found: (gap: number) => void) {
    this.#hasPlainAwaits = hasPlainAwaits;
    this.#found = found;
  }

  /** Starts to count promise jobs. Returns a function that stops it. */
  start(): () => void {
    const reactions = new Set<unknown>();
    // A job that is no reaction makes one promise follow another, by a `then` of its own.
    let isAdopting = false;
    const stop = watchPromises({
      init: (promise, parent) => {
        if (parent === undefined) return;
        reactions.add(promise);
        if (isAdopting) this.#epilogues.add(promise);
        isAdopting = false;
      },
      before: (promise) => {
        this.#jobs++;
        isAdopting = !reactions.delete(promise);
        if (!isAdopting && !this.#epilogues.delete(promise)) this.#pieces++;
      },
      after: () => {
        if (isAdopting) this.#pieces++; // the program's own thenable
        isAdopting = false;
      },
    });
    this.hasMissed = stop === undefined;
    collectEpilogues(this.#epilogues);
    return () => {
      collectEpilogues(null);
      stop?.();
    };
  }

  /** Watches the promise jobs of a step, then calls `done`. `hasBegun` is false if all its code is in these jobs. */
  follow(hasBegun: boolean, hasTicks: () => boolean, done: () => void): void {
    const open: number[] = [];
    let pieces = hasBegun ? 1 : 0;
    let lastBusy = !hasBegun && this.#hasPlainAwaits && isRunnableHeld() ? 1 : 0;
    const startRound = (round: number) => {
      if (heldCount() > 0) open.push(round);
      [this.#jobs, this.#pieces] = [0, 0];
      queueJob(() => endRound(round + 1));
    };
    const endRound = (rounds: number) => {
      pieces += this.#pieces;
      if (this.#pieces > 0 && pieces > 1) lastBusy = rounds;
      // This job is one itself.
      if (this.#jobs > 1) return startRound(rounds);
      for (const round of open) {
        if (round >= lastBusy && !hasTicks()) break;
        if (ROUNDS + round < TICKS) this.#found(ROUNDS + round);
        else this.hasMissed = true;
      }
      done();
    };
    startRound(0);
  }

  /** Notes that `batches` batches of ticks have run since the step, and that their jobs have not. */
  ticked(batches: number): void {
    if (heldCount() > 0) this.#found(TICKS + batches);
  }
}

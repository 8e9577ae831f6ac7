/**
 * A check for leaked goroutines around a test, like goleak (`leaks.go`).
 *
 * Invariants:
 * - A goroutine has leaked if it was started during the check and is alive at its end.
 * - The check waits for events, never for time: as long as any goroutine is ready or may be awaiting the platform. A
 *   goroutine that sleeps or waits for a timer has leaked.
 * - The wait of an older goroutine or of a callback never ends the check early.
 */

import { warnOfAnyExtra } from "../runtime/options.ts";
import "../runtime/dispose.ts";
import {
  dumpOf,
  type FoundWait,
  parkedWaits,
  type Snapshot,
  snapshot,
  snapshotOf,
} from "../runtime/diagnostics/report.ts";
import { locateWaits } from "../runtime/diagnostics/wait-stacks.ts";
import { pauseWeakening } from "../runtime/diagnostics/weak-references.ts";
import { liveGoroutines } from "../runtime/live.ts";
import { afterMicrotasks, macrotask } from "../runtime/platform/tasks.ts";
import { isIdle } from "../runtime/scheduler.ts";
import type { AnyGoroutine, Waiter } from "../runtime/waiter.ts";
import { LeakCheckInSimulationError, LeakError } from "./errors.ts";
import { hasFileRequest } from "./host.ts";
import { current } from "./run.ts";

// A goroutine that is not parked may await the platform, and end when that has finished. It is given this many
// iterations of the event loop.
const ITERATIONS_FOR_THE_PLATFORM = 1000;

// Iterations during a file operation do not count, since a busy disk outlasts them. They are bounded too, because the
// operation may be unrelated and never end.
const ITERATIONS_FOR_FILES = 100_000;

/** A running check, made by `leakCheck`. */
export class LeakCheck implements AsyncDisposable {
  readonly #before: ReadonlySet<number>;
  readonly #olderWaits = new WeakSet<Waiter>(parkedWaits().map(({ waiter }) => waiter));
  // Keeps leaked goroutines from being garbage-collected, since they would not be found then.
  readonly #releaseAll: () => void = pauseWeakening();

  constructor() {
    this.#before = new Set(liveGoroutines().map((g) => g.id));
  }

  /**
   * Waits until all goroutines that were started during the check have ended, or can no longer go on by themselves. One
   * that awaits an ordinary promise gets 1,000 iterations of the event loop, and more while the platform reports file
   * I/O.
   *
   * @throws {LeakError} (as a rejection) if any are left; its `dump` lists each with its wait and source line.
   */
  async verify(): Promise<void> {
    if (this.#started().length > 0) await this.#settle();
    const left = this.#started().length > 0 ? await this.#inspect(parkedWaits(), true) : null;
    this.#releaseAll();
    if (left !== null) throw new LeakError(dumpOf(left));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.verify();
  }

  #started(): AnyGoroutine[] {
    return liveGoroutines().filter((g) => !this.#before.has(g.id));
  }

  async #settle(): Promise<void> {
    let [iterations, fileIterations] = [0, 0];
    while (this.#started().length > 0 && iterations < ITERATIONS_FOR_THE_PLATFORM) {
      await nextLoopIteration();
      if (!isIdle()) continue;
      if (fileIterations < ITERATIONS_FOR_FILES && hasFileRequest()) {
        fileIterations++;
        continue;
      }
      iterations++;
      // Finding the goroutine of each wait (wait-stacks.ts) is too slow to do in every iteration.
      if (this.#mayAllBeParked() && isPowerOfTwo(iterations) && (await this.#areAllParked()))
        return;
    }
  }

  /** A cheap test that only counts waits. A wait with an unknown goroutine may belong to any goroutine, or to none. */
  #mayAllBeParked(): boolean {
    const { goroutines, unattributed } = snapshot();
    const silent = goroutines.filter((g) => !this.#before.has(g.id) && g.waits.length === 0);
    return silent.length <= unattributed.length;
  }

  async #areAllParked(): Promise<boolean> {
    if (this.#started().length === 0) return true;
    const recent = parkedWaits().filter(({ waiter }) => !this.#olderWaits.has(waiter));
    const { goroutines } = await this.#inspect(recent, false);
    // A generator parks with the reason "await" for an ordinary promise.
    return goroutines.every(({ waits }) => waits.some(({ reason }) => reason !== "await"));
  }

  /** Returns the new goroutines, and those of `waits` that may be theirs. */
  async #inspect(waits: readonly FoundWait[], mayEliminate: boolean): Promise<Snapshot> {
    const started = this.#started();
    const located = await locateWaits(liveGoroutines(), waits);
    const theirs = (located ?? waits).filter(({ goroutine, waiter }) =>
      goroutine === null ? !this.#olderWaits.has(waiter) : !this.#before.has(goroutine.id),
    );
    return snapshotOf(started, theirs, mayEliminate && located === null);
  }
}

/**
 * Starts a check for leaked goroutines. This fails the test at the end of the block if a goroutine that was started in it has
 * not ended:
 *
 * ```ts
 * await using leaks = leakCheck();
 * ```
 *
 * With hooks, call it in `beforeEach`, and `await check.verify()` in `afterEach`.
 *
 * @throws {LeakCheckInSimulationError} in a simulation, which checks for leaks by itself.
 */
export function leakCheck(): LeakCheck {
  // Another value may be the result of a promise, as in `setUp().then(leakCheck)`.
  if (arguments.length === 1 && typeof arguments[0] === "function")
    warnOfAnyExtra("leakCheck", arguments[0], "begin the test with: await using _ = leakCheck()");
  if (current() !== null) throw new LeakCheckInSimulationError();
  return new LeakCheck();
}

// Waits for one iteration of the event loop and all its microtasks.
function nextLoopIteration(): Promise<void> {
  return new Promise((resolve) => macrotask(() => afterMicrotasks(resolve)));
}

function isPowerOfTwo(n: number): boolean {
  return (n & (n - 1)) === 0;
}

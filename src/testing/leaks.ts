/**
 * A check for leaked goroutines around a test, like goleak (`leaks.go`).
 *
 * Invariants:
 * - A goroutine has leaked if it was started during the check and is alive at its end.
 * - The check waits for events, never for time: as long as any goroutine is ready, and no longer. A goroutine that
 *   sleeps or waits for a timer has leaked.
 */

import "../runtime/dispose.ts";
import { pauseAging } from "../runtime/aging.ts";
import { liveGoroutines } from "../runtime/live.ts";
import { afterMicrotasks, macrotask } from "../runtime/platform/tasks.ts";
import { dumpOf, type Snapshot, snapshot } from "../runtime/report.ts";
import { isIdle } from "../runtime/scheduler.ts";
import { LeakCheckInSimulationError, LeakError } from "./errors.ts";
import { current } from "./run.ts";

// A goroutine that is not parked may await the platform, such as a file, and end when that has finished. It is given
// this many turns of the event loop.
const TURNS_FOR_THE_PLATFORM = 1000;

/** A running check, made by `leakCheck`. */
export class LeakCheck implements AsyncDisposable {
  readonly #before: ReadonlySet<number>;
  // Keeps leaked goroutines from being garbage-collected, since they would not be found then.
  readonly #releaseAll: () => void = pauseAging();

  constructor() {
    this.#before = new Set(liveGoroutines().map((g) => g.id));
  }

  /**
   * Waits until all goroutines that were started during the check have ended, or can no longer go on by themselves.
   *
   * @throws {LeakError} (as a rejection) if any are left; its `dump` lists their waits.
   */
  async verify(): Promise<void> {
    let left = this.#started();
    let idleTurns = 0;
    while (left.goroutines.length > 0 && idleTurns < TURNS_FOR_THE_PLATFORM) {
      await oneTurn();
      left = this.#started();
      if (!isIdle()) continue;
      if (allParked(left)) break;
      idleTurns++;
    }
    this.#releaseAll();
    if (left.goroutines.length > 0) throw new LeakError(dumpOf(left));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.verify();
  }

  #started(): Snapshot {
    const { goroutines, unattributed } = snapshot();
    return { goroutines: goroutines.filter((g) => !this.#before.has(g.id)), unattributed };
  }
}

/**
 * Starts a check for leaked goroutines:
 *
 * ```ts
 * await using leaks = leakCheck();
 * ```
 *
 * fails the test at the end of the block if a goroutine that was started in it has not ended. With hooks: call it in
 * `beforeEach`, and `await check.verify()` in `afterEach`.
 *
 * @throws {LeakCheckInSimulationError} in a simulation; use its option `leaks` there.
 */
export function leakCheck(): LeakCheck {
  if (current() !== null) throw new LeakCheckInSimulationError();
  return new LeakCheck();
}

// Waits for one turn of the event loop and all its promise jobs.
function oneTurn(): Promise<void> {
  return new Promise((resolve) => macrotask(() => afterMicrotasks(resolve)));
}

// Without tracing some waits cannot be attributed to a goroutine, but there is one for each goroutine that waits.
function allParked({ goroutines, unattributed }: Snapshot): boolean {
  const silent = goroutines.filter((g) => g.waits.length === 0);
  return silent.length <= unattributed.length;
}

/**
 * Isolates a simulation from the program around it. A world consists of the goroutines, waits, clock and random numbers
 * of a program. Each run gets a new one, and the waits that it leaves behind are abandoned at its end.
 *
 * Invariants:
 * - No waiter of an abandoned wait is in a queue, so nothing outside the simulation (a send, close, unlock or abort)
 *   can hand it a value or wake it.
 * - Waiters of the program around the simulation, which wait on channels made outside, stay in their queues
 *   (outsiders.ts).
 */

import { parkedWaiters } from "../../runtime/diagnostics/report.ts";
import { abandonGoroutines, noGoroutines, swapGoroutines } from "../../runtime/goroutines/live.ts";
import { swapPanicHandler } from "../../runtime/goroutines/panic.ts";
import { unreportedInSimulation } from "../../runtime/goroutines/unreported-errors.ts";
import type { AnyGoroutine } from "../../runtime/running.ts";
import {
  type Chooser,
  restoreRandom,
  seedRandom,
  swapChooser,
} from "../../runtime/scheduler/random.ts";
import { beginSimulation, endSimulation } from "../../runtime/scheduler/scheduler.ts";
import { swapQueues } from "../../runtime/scheduler/wait-registry.ts";
import { type Clock, swapClock } from "../../runtime/time/clock.ts";
import { selectOf } from "../../runtime/waits/selecting.ts";
import { isOutsider } from "../leaks/outsiders.ts";

interface WorldOptions {
  readonly clock: Clock;
  readonly seed: number;
  readonly chooser: Chooser | null;
  readonly takesSteps: boolean;
  readonly panicked: (goroutine: AnyGoroutine, cause: unknown) => void;
}

/** Replaces the clock, the random numbers, the goroutines and the waits. Returns a function that restores them. */
export function enterWorld(options: WorldOptions): () => void {
  const clock = swapClock(options.clock);
  const random = seedRandom(options.seed);
  const chooser = swapChooser(options.chooser);
  const goroutines = swapGoroutines(noGoroutines());
  const queues = swapQueues({ occupied: [], lastId: 0 });
  const handler = swapPanicHandler(options.panicked);
  beginSimulation(options.takesSteps);
  return () => {
    abandonWaits();
    abandonGoroutines();
    unreportedInSimulation.clear();
    endSimulation();
    swapPanicHandler(handler);
    swapQueues(queues);
    swapGoroutines(goroutines);
    swapChooser(chooser);
    restoreRandom(random);
    swapClock(clock);
  };
}

/** Removes the waiters of the current world from their queues, except the outsiders. */
function abandonWaits(): void {
  for (const w of parkedWaiters()) {
    // A waiter without a queue was removed with the other cases of its select.
    if (w.queue === null || isOutsider(w)) continue;
    const select = selectOf(w);
    if (select === undefined) w.queue.remove(w);
    else select.end();
  }
}

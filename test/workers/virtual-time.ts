// Virtual time for tests of shared objects, which a simulation refuses. It suits tests whose goroutines all run on this thread.

import { setImmediate } from "node:timers/promises";
import { runQueueLength } from "../../src/runtime/scheduler/runqueue.ts";
import { clockMoved, swapClock } from "../../src/runtime/time/clock.ts";
import { currentSlice } from "../../src/runtime/time/time-slice.ts";
import { currentAgent } from "../../src/workers/index.ts";
import { ManualClock } from "../runtime/manual-clock.ts";

/** Runs `test` on the real schedule, with a clock that jumps to the next timer once everything is blocked. */
export async function onVirtualClock(test: () => Promise<void>): Promise<void> {
  const clock = new ManualClock();
  const before = swapClock(clock);
  try {
    const ended = test().then(() => true);
    while (!(await Promise.race([ended, allBlocked()]))) {
      if (clock.due.length === 0) throw new Error("the test has deadlocked");
      clock.moveTo(Math.max(clock.nowMs, Math.min(...clock.due)));
      clockMoved();
    }
  } finally {
    swapClock(before);
  }
}

async function allBlocked(): Promise<void> {
  do await setImmediate();
  while (currentAgent().thread.poll() || currentSlice.over || runQueueLength() > 0);
}

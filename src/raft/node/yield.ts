/**
 * Lets more callers join a batch of proposals. This is the only wait that both node implementations share.
 *
 * Suppose that a commit answers 100 callers, each of which then proposes again. If the node appended the first new
 * command at once, it would send a batch of one. `Gosched()` and `sleep(0)` are too short to collect the others: they
 * return before a caller that is several `await`s away, and before the event loop has read its sockets.
 *
 * Invariant: the wait lasts at most two iterations of the event loop, however busy that is.
 */

import { afterMicrotasks, macrotask } from "../../runtime/platform/tasks.ts";
import { sched } from "../../runtime/running.ts";
import { isIdle, ready } from "../../runtime/scheduler/scheduler.ts";
import { VALUE, WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { startTimer } from "../../runtime/time/clock.ts";
import { type Cancel, parkCancellable, rejectionIfAborted } from "../../runtime/waits/cancel.ts";

/** The duration of the yield in a simulation. */
const SIMULATED_YIELD_MS = 0.01;

/**
 * Lets all callers that are ready run first, so that their commands can join a batch.
 *
 * @param readSockets also waits for the requests that the event loop reads in this iteration.
 * @param stopped ends the wait in a simulation, so that a node stops without virtual time passing.
 */
export function yieldToCallers(readSockets: boolean, stopped: Cancel): Promise<void> {
  if (sched.simulated) return simulatedYield(stopped);
  return new Promise((resolve) => {
    const after = readSockets ? macrotask : afterMicrotasks;
    // If the time slice is over, some callers are ready but run only in the next iteration of the event loop.
    after(() => (isIdle() ? resolve() : macrotask(resolve)));
  });
}

/** Sleeps for a moment, which lets all other goroutines run first: simulated time passes only once all of them wait. */
function simulatedYield(stopped: Cancel): Promise<void> {
  const queue = new WaitQueue("yield", { describe: () => "" }, "time");
  const timer = startTimer(SIMULATED_YIELD_MS, () => queue.drain(ready));
  const wait =
    rejectionIfAborted(stopped) ?? parkCancellable<void>(queue, VALUE, undefined, stopped);
  return wait.catch(() => void timer.stop());
}

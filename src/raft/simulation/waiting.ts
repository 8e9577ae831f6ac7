/**
 * Functions that wait, for use inside a simulation. They depend only on the runtime, so they serve both
 * implementations of Raft equally.
 */

import { spawn } from "../../runtime/goroutines/goroutine.ts";
import { randomUnit } from "../../runtime/scheduler/random.ts";
import { parkAsync, ready } from "../../runtime/scheduler/scheduler.ts";
import { VALUE, type WaitedOn, WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { type ClockTimer, startTimer } from "../../runtime/time/clock.ts";

const nothing: WaitedOn = { describe: () => "" };

/** Waits for `durationMs` milliseconds. */
export function pause(durationMs: number): Promise<void> {
  const queue = new WaitQueue("pause", nothing, "time");
  const paused = parkAsync<void>(queue, VALUE);
  startTimer(durationMs, () => queue.drain(ready));
  return paused;
}

/** Returns a random duration from `minMs` (inclusive) to `maxMs` (exclusive). */
export function drawMs(minMs: number, maxMs: number): number {
  return minMs + randomUnit() * (maxMs - minMs);
}

/** Runs each function in its own goroutine, and waits until all have ended. */
export async function together(bodies: readonly (() => Promise<void>)[]): Promise<void> {
  const queue = new WaitQueue("together", nothing, "event");
  let running = bodies.length;
  const run = async (body: () => Promise<void>) => {
    await body();
    running--;
    if (running === 0) queue.drain(ready);
  };
  for (const body of bodies) spawn(run, [body]);
  if (running > 0) await parkAsync<void>(queue, VALUE);
}

/** Calls `body` with a signal that aborts with a WaitTimeoutError after `timeoutMs` milliseconds. */
export async function within<T>(
  timeoutMs: number,
  body: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const timer: ClockTimer = startTimer(timeoutMs, () =>
    controller.abort(new WaitTimeoutError(timeoutMs)),
  );
  try {
    return await body(controller.signal);
  } finally {
    timer.stop();
  }
}

/** An event did not happen in time. */
export class WaitTimeoutError extends Error {
  override readonly name = "WaitTimeoutError";

  constructor(timeoutMs: number, what = "no answer") {
    super(`${what} within ${timeoutMs} ms`);
  }
}

// Drops the main thread's long timers. The pool has them only for a worker that is stuck, which no worker of a trial is. So if
// anything waits for one, such as a cancellation, the trial hangs. Import this before the library, which keeps `setTimeout`.

import timers from "node:timers";

const LONG_MS = 500;
const { setTimeout } = timers;
let lastDueMs = 0;

Reflect.set(timers, "setTimeout", (fire: () => void, ms = 0) => {
  if (ms >= LONG_MS) return undefined;
  lastDueMs = Math.max(lastDueMs, performance.now() + ms);
  return setTimeout(fire, ms);
});

/** Waits for the short timers that have been set so far. Node rounds their times to milliseconds. */
export function timersFired(): Promise<void> {
  const ms = Math.max(0, lastDueMs - performance.now()) + 2;
  return new Promise((resolve) => setTimeout(resolve, ms));
}

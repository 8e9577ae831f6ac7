// Drops the main thread's long timers. The pool has them only for a worker that is stuck, which no worker of a trial is. So if
// anything waits for one, such as a cancellation, the trial hangs. Import this before the library, which keeps `setTimeout`.

import timers from "node:timers";

const LONG_MS = 500;
const { setTimeout } = timers;

Reflect.set(timers, "setTimeout", (fire: () => void, ms = 0) =>
  ms < LONG_MS ? setTimeout(fire, ms) : undefined,
);

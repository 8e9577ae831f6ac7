/** Hints at the likely cause of a failed run, for its error message. */

import { occupiedQueues } from "../../runtime/scheduler/waiter.ts";
import { SPANS_THREADS } from "../../runtime/waits/spans-threads.ts";

export const STRAY_WAITS = "waits of async functions that were not started with go:";

export const LEAK_ADVICE =
  '\nThe program returned before its goroutines had ended. Wait for them or cancel them, or pass leaks: "abandon" if they need not end.';

/** Describes an object that other threads share and on which a goroutine waits; undefined if there is none. */
export function sharedWait(): string | undefined {
  return [...occupiedQueues()].find(({ on }) => SPANS_THREADS in on)?.on.describe();
}

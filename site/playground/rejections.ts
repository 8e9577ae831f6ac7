/**
 * Ends a run at a rejection that nobody handles, as Node ends the process. A simulation does that itself only in Node.
 *
 * Invariant: as there, a rejection is unhandled if it has no handler when no goroutine is ready, or when the run ends.
 */

import { messageOf } from "../../src/runtime/errors/error-text.ts";
import { panic } from "../../src/runtime/goroutines/panic.ts";
import { isIdle } from "../../src/runtime/scheduler/scheduler.ts";

/** The reason of each rejected promise that has no handler yet. */
const reasons: Map<Promise<unknown>, unknown> = new Map();

export function watchRejections(): void {
  self.onunhandledrejection = (event) => {
    event.preventDefault();
    reasons.set(event.promise, event.reason);
  };
  self.onrejectionhandled = ({ promise }) => reasons.delete(promise);
}

/** Call it between the steps of a run. */
export function failIfUnhandled(): void {
  const error = isIdle() ? takeUnhandled() : undefined;
  if (error !== undefined) panic({ id: 0, name: "a promise" }, error);
}

/** Returns the error that Node would print for the first rejection without a handler, and forgets them all. */
export function takeUnhandled(): Error | undefined {
  if (reasons.size === 0) return undefined;
  const [reason] = reasons.values();
  reasons.clear();
  if (reason instanceof Error) return reason;
  const message = `This error originated either by throwing inside of an async function without a catch block, or by rejecting a promise which was not handled with .catch(). The promise rejected with the reason "${messageOf(reason)}".`;
  return Object.assign(new Error(message), { name: "UnhandledPromiseRejection" });
}

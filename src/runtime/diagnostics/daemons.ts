/**
 * The waits of a daemon Thread are no leaks, but an async function that has passed an `await` is usually anonymous. So
 * while a check for leaks runs, each daemon starts in an async context by which the check knows its waits.
 */

import { type AsyncScope, captureScope } from "../platform/async-context.ts";

type Capture = () => AsyncScope | null;

let capture: Capture | null = null;

/** Returns the async context in which a daemon starts. */
export function captureDaemonScope(): AsyncScope | null {
  return (capture ?? captureScope)();
}

/** Installs the function that makes those contexts, and returns the previous one. */
export function swapDaemonScopes(next: Capture | null): Capture | null {
  const before = capture;
  capture = next;
  return before;
}

/**
 * Events on `node:diagnostics_channel`, for monitoring tools such as OpenTelemetry. Unlike an observer, a
 * subscriber need not import this package.
 *
 * Invariant: without a subscriber, an event costs one check.
 */

import { diagnosticsChannel } from "../platform/host.ts";
import type { AnyGoroutine } from "../running.ts";
import type { Waiter } from "./waiter.ts";

/** A goroutine or thread has started: `{ goroutine }`, with its id and name. */
export const starts = /* @__PURE__ */ diagnosticsChannel("goroutine-kit:start");
/** A goroutine or thread has ended: `{ goroutine }`. */
export const ends = /* @__PURE__ */ diagnosticsChannel("goroutine-kit:end");
/** An error has escaped a goroutine or thread: `{ goroutine, error }`. */
export const panics = /* @__PURE__ */ diagnosticsChannel("goroutine-kit:panic");
/** Goroutines that nothing could wake were garbage-collected: a GoroutineLeak. */
export const leaks = /* @__PURE__ */ diagnosticsChannel("goroutine-kit:leak");
/**
 * A wait was cancelled or timed out: `{ goroutine, reason, on, error }`. The goroutine is null if it is not
 * known; the error is undefined for a thread's timeout, which throws none.
 */
export const interrupts = /* @__PURE__ */ diagnosticsChannel("goroutine-kit:interrupt");
/** A worker thread has started: `{ name }`. */
export const workerStarts = /* @__PURE__ */ diagnosticsChannel("goroutine-kit:worker:start");
/**
 * A worker thread has ended: `{ name, error, status }`. The error is undefined unless it ended the thread.
 */
export const workerEnds = /* @__PURE__ */ diagnosticsChannel("goroutine-kit:worker:end");

/** The identity of a goroutine, as events contain it. */
export function identityOf({ id, name }: AnyGoroutine): AnyGoroutine {
  return { id, name };
}

/** Publishes that the wait of `w`, which is still parked, is about to be cancelled or to time out. */
export function publishInterrupt(w: Waiter, reason: string, on: string, error: unknown): void {
  const goroutine = w.owner;
  interrupts.publish({ goroutine: goroutine && identityOf(goroutine), reason, on, error });
}

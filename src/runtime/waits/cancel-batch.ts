/**
 * Cancellation batches keep a queue from serving a waiter that is about to be cancelled.
 *
 * One cancellation ends its waits one by one. Suppose that A waits for a semaphore with a signal, and that B waits
 * behind it with a context derived from that signal. B's request would fit, but A's does not. If the semaphore served
 * its queue as soon as A was cancelled, B would get a permit just before the same cancellation reached it. So the
 * cancellation runs as a batch, and the semaphore passes that step to `afterCancelBatch`, which defers it until all the
 * waits have ended.
 *
 * Invariant: batches may nest. A deferred step runs when the outermost batch ends, before the cancelling call returns.
 */

let depth = 0;
const steps: (() => void)[] = [];

/** Begins a cancellation batch. Call `endCancelBatch` in a `finally` block. */
export function beginCancelBatch(): void {
  depth++;
}

export function endCancelBatch(): void {
  try {
    // The batch is still open here, so a step that causes further steps queues them instead of recursing.
    while (depth === 1 && steps.length > 0) for (const step of steps.splice(0)) step();
  } finally {
    depth--;
  }
}

/** Calls `step` once the current cancellation has reached all its waits; at once if there is none. */
export function afterCancelBatch(step: () => void): void {
  if (depth === 0) step();
  else steps.push(step);
}

/**
 * The announcement of a cancellation, which ends its waits one by one. A queue that advanced after the first of them
 * would serve waiters that the same cancellation has yet to reach.
 *
 * Invariant: a step runs when the outermost announcement ends, before the call that has cancelled returns.
 */

let depth = 0;
const steps: (() => void)[] = [];

/** Begins an announcement. Call `endCancelBatch` in a `finally` block. */
export function beginCancelBatch(): void {
  depth++;
}

export function endCancelBatch(): void {
  try {
    // Still within the announcement, so that steps which cause further steps do not nest.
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

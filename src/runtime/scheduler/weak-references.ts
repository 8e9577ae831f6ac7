/**
 * Reports need lists of all goroutines (live.ts) and of all wait queues (wait-registry.ts). If those lists held strong
 * references, a goroutine that nothing can wake would never be garbage-collected, nor would the channel that it waits
 * on. But a WeakRef for every entry would be too slow. So an entry starts with a strong reference, and is weakened,
 * that is, switched to a WeakRef, only after it has been in a long list for a while.
 *
 * Anything that could still wake a weakly held goroutine keeps it alive: a reachable channel, a timer, a pending
 * promise.
 *
 * Invariants:
 * - The OLDEST_KEPT oldest and the newest entries of each list are never weakened. Reports of small programs are
 *   therefore complete, and short-lived goroutines cost nothing extra.
 * - Nothing is weakened during a simulation, whose seeds must replay, or during a leak check.
 */

import { onCollection } from "../platform/tasks.ts";
import { sched } from "../running.ts";

/** The number of oldest entries in each list that are never weakened. */
export const OLDEST_KEPT = 1000;
/** The number of entries that are weakened at once. Creating a WeakRef costs about as much as starting a goroutine. */
export const BATCH = 1000;

// Cloudflare's workerd has neither class before compatibility date 2025-05-05.
let pauses = typeof WeakRef === "function" && typeof FinalizationRegistry === "function" ? 0 : 1;

/** Reports whether entries may be weakened now. */
export function mayWeaken(): boolean {
  return pauses === 0 && !sched.simulated;
}

/** Disables weakening until the returned function is called. */
export function pauseWeakening(): () => void {
  let isPaused = true;
  pauses++;
  return () => {
    if (isPaused) pauses--;
    isPaused = false;
  };
}

const listeners: (() => void)[] = [];

/** Calls `listener` some time after each full garbage collection. */
export function afterCollection(listener: () => void): void {
  listeners.push(listener);
}

/** The number of full garbage collections since the first call of `countCollections`. */
export let collections = 0;
let counting = false;

/** Starts counting garbage collections, if the platform reports them. */
export function countCollections(): void {
  if (counting || typeof FinalizationRegistry !== "function") return;
  counting = true;
  onCollection(() => {
    collections++;
    for (const listener of listeners) listener();
  });
}

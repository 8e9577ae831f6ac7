/**
 * Aging: entries that have been in the reporting lists for a long time are replaced by weak references, so
 * the garbage collector can reclaim goroutines that nothing can wake, together with the channels they wait
 * on.
 *
 * An aged goroutine or queue is referenced only by a WeakRef. Anything that could still wake it keeps it
 * alive: a reachable channel, a timer, a pending promise.
 *
 * Invariants:
 * - The OLDEST_KEPT oldest and the newest entries of each list never age. Reports of small programs are therefore
 *   complete, and short-lived goroutines cost nothing extra.
 * - Nothing ages during a simulation, whose seeds must replay, or during a leak check.
 */

import { onCollection } from "../platform/tasks.ts";
import { sched } from "../running.ts";

/** The number of oldest entries in each list that never age. */
export const OLDEST_KEPT = 1000;
/** The number of entries that age at once. Creating a WeakRef costs about as much as starting a goroutine. */
export const BATCH = 1000;

// Cloudflare's workerd has neither class before compatibility date 2025-05-05.
let pauses = typeof WeakRef === "function" && typeof FinalizationRegistry === "function" ? 0 : 1;

/** Reports whether entries may age now. */
export function mayWeaken(): boolean {
  return pauses === 0 && !sched.simulated;
}

/** Disables aging until the returned function is called. */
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

/** The number of full garbage collections since the first entry aged. */
export let collections = 0;
let counting = false;

/** Starts counting garbage collections, if entries can age on this platform. */
export function countCollections(): void {
  if (counting || typeof FinalizationRegistry !== "function") return;
  counting = true;
  onCollection(() => {
    collections++;
    for (const listener of listeners) listener();
  });
}

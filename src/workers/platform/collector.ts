/**
 * Forces a full garbage collection on this thread, so that unused handles release their shared memory
 * (memory/pacer.ts). JavaScript has no standard function for that, but every engine counts the bytes of ArrayBuffers,
 * and collects when they grow. So this allocates large buffers, the ballast, until a marker object has been
 * collected. The buffers are never written, so they cost address space but no physical memory.
 */

import { attempt } from "../../runtime/platform/host.ts";
import { laterIfAlive } from "./keep-alive.ts";

/** The growth at which V8 starts a collection. */
const BALLAST_BYTES = 2 ** 26;
const MAX_BUFFERS = 32;
const INTERVAL_MS = 1;
/** The time after which the ballast is dropped even if no collection has happened. */
const GIVE_UP_MS = 5000;

/** The ballast of the collection in progress; null if there is none. */
let current: ArrayBuffer[] | null = null;
let isAnotherDue = false;
let markers: FinalizationRegistry<ArrayBuffer[]> | undefined;

/**
 * Starts a collection, which ends later, while the event loop runs. One that is already in progress would miss the newest
 * garbage, so another follows it.
 */
export function collectGarbage(): void {
  // Bun's partial collections would take the marker and leave older handles, but it has a function for a full one.
  const bun = (globalThis as { Bun?: { gc(isFull: boolean): void } }).Bun;
  if (bun !== undefined) return bun.gc(true);
  isAnotherDue = current !== null;
  if (isAnotherDue) return;
  current = [];
  markers ??= new FinalizationRegistry(end);
  markers.register({}, current);
  grow(current);
}

function grow(ballast: ArrayBuffer[]): void {
  if (ballast !== current) return;
  // An engine that has no room for it collects before it refuses.
  const count = attempt(() => ballast.push(new ArrayBuffer(BALLAST_BYTES))) ?? MAX_BUFFERS;
  if (count < MAX_BUFFERS) laterIfAlive(INTERVAL_MS, () => grow(ballast));
  else laterIfAlive(GIVE_UP_MS, () => end(ballast));
}

function end(ballast: ArrayBuffer[]): void {
  if (ballast !== current) return;
  current = null;
  ballast.length = 0;
  if (isAnotherDue) collectGarbage();
}

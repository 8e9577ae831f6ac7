/**
 * Brings about a full garbage collection on this thread. JavaScript has no function for that, but every engine counts the
 * bytes of ArrayBuffers, and collects when they grow. So this allocates large buffers, the ballast, until a marker object
 * has been collected. The buffers are never written, so they cost address space but no physical memory.
 */

import { attempt } from "../../runtime/platform/host.ts";
import { laterIfAlive } from "./keep-alive.ts";

/** The growth at which V8 starts a collection. */
const BALLAST_BYTES = 2 ** 26;
const MAX_BALLAST = 32;
const INTERVAL_MS = 1;
/** The time after which the ballast is dropped even if no collection has happened. */
const GIVE_UP_MS = 5000;

/** The ballast of the collection in progress; null if there is none. */
let ballast: ArrayBuffer[] | null = null;
let markers: FinalizationRegistry<() => void> | undefined;

/** Starts a collection, unless one is in progress. It ends later, while the event loop runs. */
export function collectGarbage(): void {
  if (ballast !== null) return;
  const own: ArrayBuffer[] = [];
  ballast = own;
  const end = (): void => {
    own.length = 0;
    if (ballast === own) ballast = null;
  };
  const grow = (): void => {
    if (ballast !== own) return;
    // An engine that has no room for it collects before it refuses.
    const isAdded = attempt(() => own.push(new ArrayBuffer(BALLAST_BYTES))) !== undefined;
    if (isAdded && own.length < MAX_BALLAST) laterIfAlive(INTERVAL_MS, grow);
    else laterIfAlive(GIVE_UP_MS, end);
  };
  markers ??= new FinalizationRegistry((onCollected) => onCollected());
  markers.register({}, end);
  grow();
}

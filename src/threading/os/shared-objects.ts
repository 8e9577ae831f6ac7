/**
 * All objects that OS threads can share, signals included. The modules in which new threads begin
 * import them, so that a thread can receive any of them.
 */

import { registerSignals } from "../../workers/index.ts";

registerSignals();

export { SharedBarrier } from "./shared-barrier.ts";
export { SharedCondition } from "./shared-condition.ts";
export { SharedEvent } from "./shared-event.ts";
export { SharedLock } from "./shared-lock.ts";
export type { SharedLockable } from "./shared-lockable.ts";
export { SharedQueue } from "./shared-queue.ts";
export { SharedRLock } from "./shared-rlock.ts";
export { SharedBoundedSemaphore, SharedSemaphore } from "./shared-semaphore.ts";

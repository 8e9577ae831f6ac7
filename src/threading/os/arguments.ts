/**
 * The arguments of a call on another OS thread. An object that serves only one OS thread is refused
 * with its shared form's name.
 */

import { currentAgent, newSlot, putArguments, registerThreadLocal } from "../../workers/index.ts";
import { Barrier } from "../barrier.ts";
import { Condition } from "../condition.ts";
import { Event } from "../event.ts";
import { Lock } from "../lock.ts";
import { Queue } from "../queue/queue.ts";
import { SimpleQueue } from "../queue/simple-queue.ts";
import { RLock } from "../rlock.ts";
import { BoundedSemaphore, Semaphore } from "../semaphore.ts";

const SHARED_FORMS = [
  [Barrier, "SharedBarrier"],
  [BoundedSemaphore, "SharedBoundedSemaphore"], // before its base class
  [Condition, "SharedCondition"],
  [Event, "SharedEvent"],
  [Lock, "SharedLock"],
  [Queue, "SharedQueue"],
  [RLock, "SharedRLock"],
  [Semaphore, "SharedSemaphore"],
  [SimpleQueue, "SharedQueue"],
] as const;

for (const [local, shared] of SHARED_FORMS)
  registerThreadLocal(local, `use ${shared} from "goroutine-kit/threading/os" instead`);

/** Returns a slot that holds the array of the arguments. */
export function packArguments(args: readonly unknown[]): Int32Array {
  const slot = newSlot();
  putArguments(currentAgent().slots, [...args], slot);
  return slot;
}

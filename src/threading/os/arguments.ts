/**
 * The arguments of a call on another OS thread. A one-thread object among them causes a warning, since its copy is useless.
 * One inside an argument does not, because the call may only need the data around it.
 */

import { describe } from "../../runtime/errors/describe.ts";
import { warnOnce } from "../../runtime/errors/warnings.ts";
import { currentAgent, newSlot, putArguments } from "../../workers/index.ts";
import { wasCopiedAsData } from "../../workers/wire/refusal.ts";
import { Barrier } from "../barrier.ts";
import { Condition } from "../condition.ts";
import { Event } from "../event.ts";
import { Lock } from "../lock.ts";
import { Queue } from "../queue/queue.ts";
import { SimpleQueue } from "../queue/simple-queue.ts";
import { RLock } from "../rlock.ts";
import { BoundedSemaphore, Semaphore } from "../semaphore.ts";

const useShared = (name: string): string => `use ${name} from "goroutine-kit/threading/os" instead`;

const ADVICE = [
  [Barrier, useShared("SharedBarrier")],
  [BoundedSemaphore, useShared("SharedBoundedSemaphore")], // before its base class
  [Condition, useShared("SharedCondition")],
  [Event, useShared("SharedEvent")],
  [Lock, useShared("SharedLock")],
  [Queue, useShared("SharedQueue")],
  [RLock, useShared("SharedRLock")],
  [Semaphore, useShared("SharedSemaphore")],
  [SimpleQueue, useShared("SharedQueue")],
] as const;

/** Returns a slot that holds the array of the arguments. */
export function packArguments(args: readonly unknown[]): Int32Array {
  const [slot, values] = [newSlot(), [...args]];
  putArguments(currentAgent().slots, values, slot);
  for (const value of values) warnIfLocal(value);
  return slot;
}

function warnIfLocal(value: unknown): void {
  if (typeof value !== "object" || value === null || !wasCopiedAsData(value)) return;
  const advice = ADVICE.find(([local]) => value instanceof local)?.[1];
  if (advice === undefined) return;
  const text = `${describe(value)} arrives on another thread as a plain object without methods: ${advice}`;
  warnOnce(text, "GOROUTINE_KIT_NOT_SHARED");
}

/** Names the shared counterpart of each one-thread object, for the warning when one is sent to another thread. */

import { warnWhenCopied } from "../../workers/wire/refusal.ts";
import { Barrier } from "../barrier.ts";
import { Condition } from "../condition.ts";
import { Event } from "../event.ts";
import { Lock } from "../lock.ts";
import { Queue } from "../queue/queue.ts";
import { SimpleQueue } from "../queue/simple-queue.ts";
import { RLock } from "../rlock.ts";
import { BoundedSemaphore, Semaphore } from "../semaphore.ts";

const useShared = (name: string): string => `use ${name} from "goroutine-kit/threading/os" instead`;
warnWhenCopied(Barrier, useShared("SharedBarrier"));
warnWhenCopied(BoundedSemaphore, useShared("SharedBoundedSemaphore")); // before its base class
warnWhenCopied(Condition, useShared("SharedCondition"));
warnWhenCopied(Event, useShared("SharedEvent"));
warnWhenCopied(Lock, useShared("SharedLock"));
warnWhenCopied(Queue, useShared("SharedQueue"));
warnWhenCopied(RLock, useShared("SharedRLock"));
warnWhenCopied(Semaphore, useShared("SharedSemaphore"));
warnWhenCopied(SimpleQueue, useShared("SharedQueue"));

// That entry point shares signals, which are then no longer copied.
warnWhenCopied(
  AbortSignal,
  'to share a signal or a context, import "goroutine-kit/parallel" on both threads',
);

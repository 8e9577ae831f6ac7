/**
 * Tells the workers folder which values of the Go API can cross between threads, and which cannot; see
 * workers/crossable.ts. Values that types cannot rule out are rejected at run time by a CannotCrossError, which names
 * the value and its path.
 */

import type { CheckedWith } from "../../workers/crossable.ts";
import { registerSentinel, registerThreadLocal } from "../../workers/index.ts";
import { Channel } from "../chan.ts";
import type { RecvChan, SendChan } from "../chan-types.ts";
import { restore } from "../context/errors.ts";
import type { Context } from "../context/index.ts";
import { Canceled, DeadlineExceeded } from "../context/index.ts";
import { Cond } from "../sync/cond.ts";
import { Mutex } from "../sync/mutex.ts";
import { Once } from "../sync/once.ts";
import { RWMutex } from "../sync/rwmutex.ts";
import { Semaphore } from "../sync/semaphore.ts";
import { WaitGroup } from "../sync/wait-group.ts";
import { Ticker } from "../time/ticker.ts";
import { Timer } from "../time/timer.ts";

/**
 * `unknown` if the arguments and the result of a function can cross, else a type that no function satisfies.
 * (Local channels pass this check, since `chan` and `sharedChan` return the same type.)
 */
export type Checked<A extends unknown[], R> = CheckedWith<
  Context | SendChan<never> | RecvChan<unknown>,
  A,
  R
>;

// The same on every thread, since programs compare them by identity.
registerSentinel("Canceled", Canceled, restore);
registerSentinel("DeadlineExceeded", DeadlineExceeded, restore);

// A copy of these would not work.
const useShared = (name: string) => `use ${name} from "goroutine-kit/parallel" instead`;
registerThreadLocal(Channel, useShared("sharedChan"));
registerThreadLocal(Cond, useShared("SharedCond"));
registerThreadLocal(Mutex, useShared("SharedMutex"));
registerThreadLocal(Once, useShared("SharedOnce"));
registerThreadLocal(RWMutex, useShared("SharedRWMutex"));
registerThreadLocal(Semaphore, useShared("SharedSemaphore"));
registerThreadLocal(WaitGroup, useShared("SharedWaitGroup"));
registerThreadLocal(Ticker, "create it on the thread that uses it");
registerThreadLocal(Timer, "create it on the thread that uses it");

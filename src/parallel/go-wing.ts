/**
 * Go values that cross between threads. The errors of a context are the same on every thread, since programs
 * compare them by identity. Objects that belong to one thread are rejected, since a copy would not work.
 */

import { Canceled, DeadlineExceeded } from "../context/index.ts";
import { Channel } from "../csp/chan.ts";
import { Cond, Mutex, Once, RWMutex, Semaphore, WaitGroup } from "../sync/index.ts";
import { Ticker } from "../time/ticker.ts";
import { Timer } from "../time/timer.ts";
import { registerSentinel, registerThreadLocal } from "../workers/index.ts";

registerSentinel("context.Canceled", Canceled);
registerSentinel("context.DeadlineExceeded", DeadlineExceeded);

registerThreadLocal(Channel, Cond, Mutex, Once, RWMutex, Semaphore, WaitGroup, Ticker, Timer);

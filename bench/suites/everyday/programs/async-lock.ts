/** async-lock. */

import AsyncLock from "async-lock";
import { keyedCalls, type ProgramSet, same } from "../program-set.ts";

// By default, it refuses more than 1,000 waiters for one key.
const lock = new AsyncLock({ maxPending: Number.POSITIVE_INFINITY });

export const programSet: ProgramSet = keyedCalls((key, n) => lock.acquire(key, () => same(n)));

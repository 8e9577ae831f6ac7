// The programs on monitors that the tests explore.

import type { Program } from "../monitors.ts";
import { barriers } from "./barriers.ts";
import { conditions } from "./conditions.ts";
import { mutexes } from "./mutexes.ts";
import { queues } from "./queues.ts";
import { rLocks } from "./rlocks.ts";
import { rwMutexes } from "./rwmutexes.ts";
import { semaphores } from "./semaphores.ts";

export const programs: Readonly<Record<string, Program>> = {
  ...mutexes,
  ...rLocks,
  ...rwMutexes,
  ...semaphores,
  ...barriers,
  ...conditions,
  ...queues,
};

/** The programs that are small enough to explore by single accesses. */
export const smallPrograms: readonly string[] = [
  "two threads lock a mutex",
  "one thread writes and one reads",
  "two threads meet twice at a barrier",
  "one of two threads at a barrier cancels, which breaks it",
];

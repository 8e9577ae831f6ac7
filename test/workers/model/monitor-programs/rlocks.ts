// Programs on reentrant locks.

import {
  type Action,
  attempt,
  type FinalState,
  GUARDED,
  increment,
  MONITOR,
  type Program,
  perform,
} from "../monitors.ts";
import { increments } from "./results.ts";

const acquire: Action = (a) => perform(a, a.p.rlock.acquireRLock, a.t.threadNumber, 1);
const release: Action = (a) =>
  attempt(a, a.p.rlock.releaseRLock, a.t.threadNumber, 1) === a.p.monitor.DONE ? 0 : "not owned";
const acquireAndIncrement: Action = (a) => {
  acquire(a);
  increment(a);
  return release(a);
};
const acquireTwiceAndIncrement: Action = (a) => {
  acquire(a);
  acquire(a);
  if (release(a) !== 0) return "not owned";
  increment(a);
  return release(a);
};

function unlockedAndCounted(end: FinalState): string | null {
  const { p, memory, results } = end;
  if (results.flat().includes("not owned")) return "released a lock that was not owned";
  if (memory[MONITOR + p.rlock.OWNER] !== 0) return "the lock stays locked";
  return memory[GUARDED] === increments(end)
    ? null
    : `${memory[GUARDED]} of ${increments(end)} increments counted`;
}

export const rLocks: Readonly<Record<string, Program>> = {
  "two threads acquire a reentrant lock, one of them twice": {
    threads: [
      [acquireTwiceAndIncrement, acquireAndIncrement],
      [acquireAndIncrement, acquireAndIncrement],
    ],
    check: unlockedAndCounted,
  },
  "three threads acquire a reentrant lock": {
    threads: [[acquireAndIncrement], [acquireTwiceAndIncrement], [acquireAndIncrement]],
    check: unlockedAndCounted,
  },
};

// Programs on mutexes shared by threads.

import { IS_POISONED } from "../../../../src/workers/sync/poison.ts";
import {
  type Action,
  attempt,
  CANCELLED,
  enqueue,
  type FinalState,
  FLAG,
  GUARDED,
  increment,
  MONITOR,
  type Program,
  perform,
  performOrCancel,
} from "../monitors.ts";
import { increments } from "./results.ts";

const lock: Action = (a) => perform(a, a.p.mutex.lockMutex, a.t.threadNumber);
const unlock: Action = (a) => attempt(a, a.p.mutex.unlockMutex, 0);
const lockAndIncrement: Action = (a) => {
  lock(a);
  increment(a);
  return unlock(a);
};
const tryLockAndIncrement: Action = (a) => {
  if (attempt(a, a.p.mutex.lockMutex, a.t.threadNumber) !== a.p.monitor.DONE) return CANCELLED;
  increment(a);
  return unlock(a);
};
const lockOrCancelAndIncrement: Action = (a) => {
  const { lockMutex } = a.p.mutex;
  if (performOrCancel(a, lockMutex, a.p.monitor.nobodyElse, a.t.threadNumber) === CANCELLED)
    return CANCELLED;
  increment(a);
  return unlock(a);
};

function unlockedAndCounted(end: FinalState): string | null {
  const { p, memory } = end;
  if (memory[MONITOR + p.mutex.OWNER] !== 0) return "the mutex stays locked";
  return memory[GUARDED] === increments(end)
    ? null
    : `${memory[GUARDED]} of ${increments(end)} increments counted`;
}

// A dead thread takes no further step. FLAG records its death.
const die: Action = ({ words }) => {
  Atomics.store(words, FLAG, 1);
};
const halfChange: Action = ({ words }) => {
  Atomics.store(words, GUARDED, 1);
};
const lockAndLook: Action = (a) => {
  if (lock(a) !== a.p.monitor.DONE) return "refused";
  const seen = Atomics.load(a.words, GUARDED) === 0 ? "whole" : "half changed";
  unlock(a);
  return seen;
};
/** Waits in the queue, and dies before it is woken. */
const waitAndDie: Action = (a) => {
  enqueue(a, a.p.mutex.lockMutex, a.t.threadNumber);
  return die(a);
};
/** Recovers the mutex if the thread with owner number 1 is dead. */
const recoverFromDeath: Action = (a) => {
  if (Atomics.load(a.words, FLAG) === 0) return "alive";
  attempt(
    a,
    (words, monitor) => {
      a.p["wait-queue"].removeAllOf(words, monitor + a.p.mutex.WAITING, a.recordOf(1));
      if (words[monitor + a.p.mutex.OWNER] === 1) words[monitor + IS_POISONED] = 1;
      a.p.mutex.recoverMutex(words, monitor, 1);
      return a.p.monitor.DONE;
    },
    0,
  );
  return "recovered";
};

export const mutexes: Readonly<Record<string, Program>> = {
  "two threads lock a mutex": {
    threads: [[lockAndIncrement], [lockAndIncrement]],
    check: unlockedAndCounted,
  },
  "two threads lock a mutex twice": {
    threads: [
      [lockAndIncrement, lockAndIncrement],
      [lockAndIncrement, lockAndIncrement],
    ],
    check: unlockedAndCounted,
  },
  "three threads lock a mutex": {
    threads: [[lockAndIncrement], [lockAndIncrement], [lockAndIncrement]],
    check: unlockedAndCounted,
  },
  "one thread cancels its wait for a mutex": {
    threads: [[lockAndIncrement], [lockOrCancelAndIncrement, lockAndIncrement], [lockAndIncrement]],
    check: unlockedAndCounted,
  },
  "one thread calls tryLock on a contended mutex": {
    threads: [[lockAndIncrement], [tryLockAndIncrement, tryLockAndIncrement], [lockAndIncrement]],
    check: unlockedAndCounted,
  },
  "a thread dies while it holds a mutex": {
    threads: [[lock, halfChange, die], [lockAndLook], [recoverFromDeath]],
    maySleepAtEnd: true,
    check({ results, asleep }) {
      if (results[1]?.[0] === "half changed") return "a thread has seen the dead owner's change";
      const isStuck = results[2]?.[0] === "recovered" && asleep.length > 0;
      return isStuck ? "a thread waits for the dead owner" : null;
    },
  },
  "a thread dies while it waits for a mutex": {
    threads: [[waitAndDie], [lockAndIncrement, lockAndIncrement], [recoverFromDeath]],
    maySleepAtEnd: true,
    check: ({ results, asleep }) =>
      results[2]?.[0] === "recovered" && asleep.length > 0
        ? "the mutex was handed to the dead thread"
        : null,
  },
};

// Programs on conditions and their mutex.

import {
  type Action,
  type Actor,
  attempt,
  CANCELLED,
  enqueue,
  FLAG,
  MONITOR,
  type Program,
  perform,
  SECOND_MONITOR,
  waitFor,
} from "../monitors.ts";

const lockSecond: Action = (a) =>
  perform(a, a.p.mutex.lockMutex, a.t.threadNumber, 0, SECOND_MONITOR);
const unlockSecond: Action = (a) => attempt(a, a.p.mutex.unlockMutex, 0, 0, SECOND_MONITOR);
const waitForFlag: Action = (a) => {
  const { p, words } = a;
  lockSecond(a);
  while (words[FLAG] === 0) {
    const waiter = enqueue(a, p.condition.waitForNotify);
    unlockSecond(a);
    waitFor(a, waiter);
    lockSecond(a);
  }
  return unlockSecond(a);
};
/** Increments FLAG, the number of waiting threads. */
const countWaiter = ({ words }: Actor) => {
  Atomics.add(words, FLAG, 1);
  Atomics.notify(words, FLAG);
};
const waitOnce: Action = (a) => {
  const waiter = enqueue(a, a.p.condition.waitForNotify);
  countWaiter(a);
  return waitFor(a, waiter);
};
const waitOnceOrCancel: Action = (a) => {
  const waiter = enqueue(a, a.p.condition.waitForNotify);
  countWaiter(a);
  return a.p.monitor.withdraw(a.t, MONITOR, waiter) ? CANCELLED : waitFor(a, waiter);
};
/** Waits for a condition as Cond does: enqueues under the lock, then unlocks and waits. */
const waitAndUnlock: Action = (a) => {
  lockSecond(a);
  const waiter = enqueue(a, a.p.condition.waitForNotify);
  countWaiter(a);
  unlockSecond(a);
  return waitFor(a, waiter);
};
const untilBothWait: Action = ({ words }) => {
  for (let n = Atomics.load(words, FLAG); n < 2; n = Atomics.load(words, FLAG)) {
    Atomics.wait(words, FLAG, n);
  }
};
const signal =
  (count: number): Action =>
  (a) =>
    attempt(a, a.p.condition.notify, 0, count);
const setFlag =
  (notifies: number): Action =>
  (a) => {
    lockSecond(a);
    a.words[FLAG] = 1;
    attempt(a, a.p.condition.notify, 0, notifies);
    return unlockSecond(a);
  };

export const conditions: Readonly<Record<string, Program>> = {
  "one thread waits for a condition that another makes true": {
    threads: [[waitForFlag], [setFlag(1)]],
    check: () => null,
  },
  "two threads wait for a condition, and both are notified": {
    threads: [
      [waitAndUnlock, lockSecond, unlockSecond],
      [waitAndUnlock, lockSecond, unlockSecond],
      [untilBothWait, lockSecond, signal(2), unlockSecond],
    ],
    check: () => null,
  },
  "one of two threads that wait for a signal cancels": {
    threads: [[waitOnceOrCancel], [waitOnce], [untilBothWait, signal(1)]],
    maySleepAtEnd: true,
    check: ({ results, asleep, p }) => {
      const first = results[0]?.[0] === p.monitor.DONE;
      const second = !asleep.includes(1);
      return first === second ? "a signal woke both threads or neither" : null;
    },
  },
};

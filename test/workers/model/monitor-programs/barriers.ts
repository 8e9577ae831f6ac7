// Programs on counters, once and barriers.

import {
  type Action,
  attempt,
  CANCELLED,
  type FinalState,
  increment,
  MONITOR,
  type Monitors,
  type Program,
  perform,
  performOrCancel,
  readGuarded,
} from "../monitors.ts";
import { valuesRead } from "./results.ts";

const waitForZero: Action = (a) => perform(a, a.p.counter.waitForZero, 0);
const countDown: Action = (a) => {
  increment(a);
  return attempt(a, a.p.counter.add, 0, -1);
};
const readAtZero: Action = (a) => {
  perform(a, a.p.counter.waitForZero, 0);
  return readGuarded(a);
};
const doOnce: Action = (a) => {
  if (perform(a, a.p.once.enterOnce, a.t.threadNumber) === a.p.once.MUST_RUN) {
    increment(a);
    attempt(a, a.p.once.leaveOnce, 0);
  }
  return readGuarded(a);
};
const doOnceOrCancel: Action = (a) => {
  const { enterOnce, leaveOnce, MUST_RUN } = a.p.once;
  const outcome = performOrCancel(a, enterOnce, a.p.monitor.nobodyElse, a.t.threadNumber);
  if (outcome === CANCELLED) return CANCELLED;
  if (outcome === MUST_RUN) {
    increment(a);
    attempt(a, leaveOnce, 0);
  }
  return readGuarded(a);
};
const arrive: Action = (a) => perform(a, a.p.barrier.arrive, 0);
const arriveOrBreak: Action = (a) => performOrCancel(a, a.p.barrier.arrive, a.p.barrier.abort, 0);
const abort: Action = (a) => attempt(a, a.p.barrier.abort, 0);

const counterOf = (count: number) => ({
  make: (p: Monitors, words: Int32Array) => {
    words[MONITOR + p.counter.COUNT] = count;
  },
});
const allRead =
  (expected: number) =>
  (end: FinalState): string | null => {
    const read = valuesRead(end);
    return read.every((n) => n === expected) ? null : `${read.join()} was read`;
  };

const barrierOf = (count: number) => ({
  make: (p: Monitors, words: Int32Array) => {
    words[MONITOR + p.barrier.PARTIES] = count;
  },
});

export const barriers: Readonly<Record<string, Program>> = {
  "two threads wait until a third has counted down to 0": {
    ...counterOf(1),
    threads: [[countDown], [readAtZero], [readAtZero]],
    check: allRead(1),
  },
  "two threads count down, and one waits for 0": {
    ...counterOf(2),
    threads: [[(a) => attempt(a, a.p.counter.add, 0, -1)], [countDown], [waitForZero]],
    check: () => null,
  },
  "three threads call once": {
    threads: [[doOnce], [doOnce], [doOnce]],
    check: allRead(1),
  },
  "one of three threads cancels its call of once": {
    threads: [[doOnce], [doOnceOrCancel, doOnce], [doOnce]],
    check: allRead(1),
  },
  "two threads meet twice at a barrier": {
    ...barrierOf(2),
    threads: [
      [arrive, arrive],
      [arrive, arrive],
    ],
    check: ({ p, results }) => {
      const rounds = [0, 1].map((round) => results.map((own) => Number(own[round])));
      const isValid = rounds.every(
        (returned) => returned.toSorted((a, b) => a - b).join() === [p.barrier.LAST, 0].join(),
      );
      return isValid ? null : `arrive returned ${JSON.stringify(rounds)}`;
    },
  },
  "three threads meet at a barrier": {
    ...barrierOf(3),
    threads: [[arrive], [arrive], [arrive]],
    check: ({ p, results }) => {
      const returned = results
        .flat()
        .map(Number)
        .sort((a, b) => a - b)
        .join();
      return returned === [p.barrier.LAST, 0, 1].join() ? null : `arrive returned ${returned}`;
    },
  },
  "two threads wait at a barrier that a third aborts": {
    ...barrierOf(3),
    threads: [[arrive], [arrive], [abort]],
    check: ({ p, results }) => {
      const returned = [results[0]?.[0], results[1]?.[0]];
      return returned.every((outcome) => outcome === p.barrier.BROKEN)
        ? null
        : `arrive returned ${returned.join()}`;
    },
  },
  "one of two threads at a barrier cancels, which breaks it": {
    ...barrierOf(2),
    threads: [[arrive], [arriveOrBreak]],
    check: ({ p, results }) => {
      const cancelled = results[1]?.[0] === CANCELLED;
      const broken = results[0]?.[0] === p.barrier.BROKEN;
      return cancelled === broken ? null : "only one thread passed the barrier";
    },
  },
};

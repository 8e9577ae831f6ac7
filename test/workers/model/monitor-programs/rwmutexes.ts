// Programs on reader/writer mutexes.

import {
  type Action,
  addHolders,
  attempt,
  CANCELLED,
  type FinalState,
  FLAG,
  GUARDED,
  increment,
  MONITOR,
  type Monitors,
  type Program,
  perform,
  performOrCancel,
  readGuarded,
} from "../monitors.ts";
import { increments, valuesRead } from "./results.ts";

const write: Action = (a) => {
  const rw = a.p.rwmutex;
  perform(a, rw.lockForWriting, a.t.threadNumber);
  increment(a);
  return attempt(a, rw.unlockWriter, 0);
};
const writeOrCancel: Action = (a) => {
  const rw = a.p.rwmutex;
  const outcome = performOrCancel(a, rw.lockForWriting, rw.writerWithdrawn, a.t.threadNumber);
  if (outcome === CANCELLED) return CANCELLED;
  increment(a);
  return attempt(a, rw.unlockWriter, 0);
};
const read: Action = (a) => {
  const rw = a.p.rwmutex;
  perform(a, rw.lockForReading, a.holder);
  const seen = readGuarded(a);
  attempt(a, rw.unlockReader, a.holder);
  return seen;
};
const readAndWaitForFlag: Action = (a) => {
  const rw = a.p.rwmutex;
  perform(a, rw.lockForReading, a.holder);
  Atomics.wait(a.words, FLAG, 0);
  return attempt(a, rw.unlockReader, a.holder);
};
const readAndSetFlag: Action = (a) => {
  const rw = a.p.rwmutex;
  perform(a, rw.lockForReading, a.holder);
  Atomics.store(a.words, FLAG, 1);
  Atomics.notify(a.words, FLAG);
  return attempt(a, rw.unlockReader, a.holder);
};

function unlocked({ p, memory }: FinalState): string | null {
  const rw = p.rwmutex;
  if (memory[MONITOR + rw.WRITER] !== 0) return "the mutex stays locked for writing";
  if (memory[MONITOR + rw.READERS] !== 0) return "the mutex stays locked for reading";
  return null;
}

function unlockedAndCounted(end: FinalState): string | null {
  if (valuesRead(end).some(Number.isNaN))
    return "a writer wrote while a reader held the mutex locked";
  return unlocked(end) ?? (end.memory[GUARDED] === increments(end) ? null : "a write was lost");
}

const withHolders = (list: (p: Monitors) => number) => (p: Monitors, words: Int32Array) =>
  addHolders(p, words, MONITOR + list(p));
const rwMutex = { make: withHolders((p) => p.rwmutex.HOLDERS) };

export const rwMutexes: Readonly<Record<string, Program>> = {
  "one thread writes and one reads": {
    ...rwMutex,
    threads: [[write], [read]],
    check: unlockedAndCounted,
  },
  "one thread writes and two read": {
    ...rwMutex,
    threads: [[write], [read], [read]],
    check: unlockedAndCounted,
  },
  "two threads write and one reads": {
    ...rwMutex,
    threads: [[write], [write], [read]],
    check: unlockedAndCounted,
  },
  "two threads write and read in turn": {
    ...rwMutex,
    threads: [
      [write, read],
      [read, write],
    ],
    check: unlockedAndCounted,
  },
  "a writer cancels its wait while it blocks readers": {
    ...rwMutex,
    threads: [[read], [writeOrCancel], [read, read]],
    check: unlockedAndCounted,
  },
  "a reader depends on another that a writer blocks until it cancels its wait": {
    ...rwMutex,
    threads: [[readAndWaitForFlag], [writeOrCancel], [readAndSetFlag]],
    check: unlocked,
  },
};

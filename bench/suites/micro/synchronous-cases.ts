/** Operations that never wait, which are the same calls in every kind of goroutine. */

import { chan, Mutex, recv, trySelect, WaitGroup } from "goroutine-kit";
import type { Case } from "./case.ts";

const buffered = chan<number>(16);
const empty = chan<number>();
const mutex = new Mutex();
const group = new WaitGroup();
const twoCases = { value: recv(buffered), nothing: recv(empty) };

export const synchronousCases: Record<string, Case> = {
  "trySend + tryRecv, buffered"(count) {
    let done = 0;
    for (let i = 0; i < count; i++) {
      if (buffered.trySend(i) && buffered.tryRecv() === i) done++;
    }
    return done;
  },
  "trySend that finds nobody"(count) {
    let done = 0;
    for (let i = 0; i < count; i++) if (!empty.trySend(i)) done++;
    return done;
  },
  "tryRecv that finds nothing"(count) {
    let done = 0;
    for (let i = 0; i < count; i++) if (empty.tryRecv() === undefined) done++;
    return done;
  },
  "trySend + trySelect over 2, one ready"(count) {
    let done = 0;
    for (let i = 0; i < count; i++) {
      buffered.trySend(i);
      if (trySelect(twoCases)?.value === i) done++;
    }
    return done;
  },
  "trySelect over 2 that finds nothing"(count) {
    let done = 0;
    for (let i = 0; i < count; i++) if (trySelect(twoCases) === undefined) done++;
    return done;
  },
  "tryLock + unlock"(count) {
    let done = 0;
    for (let i = 0; i < count; i++) {
      if (mutex.tryLock()) done++;
      mutex.unlock();
    }
    return done;
  },
  "WaitGroup add + done"(count) {
    for (let i = 0; i < count; i++) {
      group.add(1);
      group.done();
    }
    return count;
  },
};

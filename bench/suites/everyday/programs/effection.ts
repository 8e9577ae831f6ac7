/** Effection: a task is a goroutine, and a Queue, its fastest means of passing values, a channel without a limit. */

import { createQueue, run, spawn, type Task } from "effection";
import type { ProgramSet } from "../program-set.ts";

export const programSet: ProgramSet = {
  spawn: (size) =>
    run(function* () {
      let sum = 0;
      const tasks: Task<void>[] = [];
      for (let n = 0; n < size; n++) {
        // oxlint-disable-next-line require-yield -- the cost of starting a generator is what is measured.
        const task = yield* spawn(function* () {
          sum += n;
        });
        tasks.push(task);
      }
      for (const task of tasks) yield* task;
      return sum;
    }),
  "ping-pong": (size) =>
    run(function* () {
      const [pings, pongs] = [createQueue<number, never>(), createQueue<number, never>()];
      const echo = yield* spawn(function* () {
        for (let n = 0; n < size; n++) pongs.add((yield* pings.next()).value);
      });
      let sum = 0;
      for (let n = 0; n < size; n++) {
        pings.add(n);
        sum += (yield* pongs.next()).value;
      }
      yield* echo;
      return sum;
    }),
};

/** async-mutex 0.5: a mutex and nothing else. */

import { Mutex } from "async-mutex";
import { lacking, type ProgramSet } from "../program-set.ts";
import { CONTENDERS } from "../workload.ts";

/** Yields once when awaited. */
const resolved = Promise.resolve();

export const programSet: ProgramSet = {
  ...lacking("async-mutex has no channels or goroutines"),

  mutexUncontended: async (size) => {
    const mutex = new Mutex();
    let counter = 0;
    for (let i = 0; i < size; i++) {
      await mutex.acquire();
      counter++;
      mutex.release();
    }
    return counter;
  },

  mutexContended: async (size) => {
    const mutex = new Mutex();
    let counter = 0;
    const contender = async () => {
      for (let i = 0; i < size / CONTENDERS; i++) {
        await mutex.acquire();
        const read = counter;
        await resolved;
        counter = read + 1;
        mutex.release();
      }
    };
    await Promise.all(Array.from({ length: CONTENDERS }, contender));
    return counter;
  },
};

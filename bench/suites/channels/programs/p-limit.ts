/** p-limit 7: a limit of 1 is a mutex. */

import pLimit from "p-limit";
import { lacking, type ProgramSet } from "../program-set.ts";
import { CONTENDERS } from "../workload.ts";

/** Yields once when awaited. */
const resolved = Promise.resolve();

export const programSet: ProgramSet = {
  ...lacking("p-limit has no channels or goroutines"),

  mutexUncontended: async (size) => {
    const exclusive = pLimit(1);
    let counter = 0;
    const addOne = () => {
      counter++;
    };
    for (let i = 0; i < size; i++) await exclusive(addOne);
    return counter;
  },

  mutexContended: async (size) => {
    const exclusive = pLimit(1);
    let counter = 0;
    const addOne = async () => {
      const read = counter;
      await resolved;
      counter = read + 1;
    };
    const contender = async () => {
      for (let i = 0; i < size / CONTENDERS; i++) await exclusive(addOne);
    };
    await Promise.all(Array.from({ length: CONTENDERS }, contender));
    return counter;
  },
};

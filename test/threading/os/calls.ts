// Functions that the tests of ProcessPoolExecutor submit.

import { getIdent } from "../../../src/threading/index.ts";
import {
  portable,
  type SharedBarrier,
  type SharedEvent,
  type SharedQueue,
} from "../../../src/threading/os/index.ts";

export const multiply = portable(import.meta.url, (a: number, b: number) => a * b);

export const resolveTo = portable(import.meta.url, async (value: unknown) => value);

export const fail = portable(import.meta.url, function fail(message: string): never {
  throw new TypeError(message, { cause: new RangeError("because") });
});

export const returnFunction = portable(import.meta.url, (): unknown => () => {});

/** Puts `n` into `begun`, waits for the event, and returns `n`. */
export const putAndWait = portable(
  import.meta.url,
  async (begun: SharedQueue<number>, n: number, event: SharedEvent) => {
    begun.putSync(n);
    await event.wait();
    return n;
  },
);

/** Waits until the barrier is full, so that no two calls run on one thread. */
export const identAtBarrier = portable(import.meta.url, async (barrier: SharedBarrier) => {
  await barrier.wait();
  return getIdent();
});

export const getNowait = portable(import.meta.url, (queue: SharedQueue<unknown>) =>
  queue.getNowait(),
);

let initializedWith = "nothing";

export const initialize = portable(import.meta.url, async (argument: string) => {
  initializedWith = argument;
});

export const initializerArgument = portable(import.meta.url, () => initializedWith);

export const failToInitialize = portable(import.meta.url, () => {
  throw new Error("no such database");
});

/**
 * Operations of threading with their goroutine equivalents, and many threads at once, to compare with Python.
 *
 * Invariants: an answer is right if and only if the program did all its work; each run creates new objects.
 */

import { chan, Mutex } from "goroutine-kit";
import { Condition, Lock, Queue, Thread } from "goroutine-kit/threading";
import { allStarted, type ParkProgram, type Program } from "../../harness/program.ts";
import { oneEach, sumBelow } from "../../harness/size.ts";
import type { WorkloadName } from "./workload.ts";

async function lockRepeatedly(size: number): Promise<number> {
  const lock = new Lock();
  let count = 0;
  for (let i = 0; i < size; i++) {
    await lock.acquire();
    count++;
    lock.release();
  }
  return count;
}

async function mutexRepeatedly(size: number): Promise<number> {
  const mutex = new Mutex();
  let count = 0;
  for (let i = 0; i < size; i++) {
    await mutex.lock();
    count++;
    mutex.unlock();
  }
  return count;
}

async function queueRepeatedly(size: number): Promise<number> {
  const queue = new Queue<number>(1);
  let sum = 0;
  for (let i = 0; i < size; i++) {
    await queue.put(i);
    sum += await queue.get();
  }
  return sum;
}

async function chanRepeatedly(size: number): Promise<number> {
  const channel = chan<number>(1);
  let sum = 0;
  for (let i = 0; i < size; i++) {
    await channel.send(i);
    sum += (await channel.recv()) ?? Number.NaN;
  }
  return sum;
}

/** Two threads take turns incrementing a number under one lock. */
async function conditionRepeatedly(size: number): Promise<number> {
  const changed = new Condition(new Lock());
  let number = 0;
  const play = async (parity: number) => {
    using _ = await changed.acquire();
    while (number < size) {
      if (number % 2 !== parity) {
        await changed.wait();
        continue;
      }
      number++;
      changed.notify();
    }
    changed.notify();
  };
  const players = [0, 1].map((parity) => new Thread({ target: play, args: [parity] }));
  for (const player of players) player.start();
  for (const player of players) await player.join();
  return number;
}

/** Operations that are repeated `size` times. */
export const OPERATIONS = {
  lock: { program: lockRepeatedly, expected: oneEach },
  mutex: { program: mutexRepeatedly, expected: oneEach },
  queue: { program: queueRepeatedly, expected: sumBelow },
  channel: { program: chanRepeatedly, expected: sumBelow },
  condition: { program: conditionRepeatedly, expected: oneEach },
};

/** The operations of one API (goroutines or threads), by workload. */
export type ProgramSet = Readonly<Partial<Record<WorkloadName, { readonly program: Program }>>>;

/** Starts and joins `count` threads that each add their number to a sum. */
export const startAndJoin: Program = async (count) => {
  let sum = 0;
  const threads = Array.from(
    { length: count },
    (_, i) =>
      new Thread({
        target: () => {
          sum += i;
        },
      }),
  );
  for (const thread of threads) thread.start();
  for (const thread of threads) await thread.join();
  return sum;
};

/**
 * Parks `count` threads at one queue. Releasing them sends each a number, and returns the sum of those
 * received.
 */
export const parkThreads: ParkProgram = async (count) => {
  const queue = new Queue<number>();
  let started = 0;
  let sum = 0;
  const threads = Array.from(
    { length: count },
    () =>
      new Thread({
        target: async () => {
          started++;
          // Not `sum += await`, which would read the sum before waiting.
          const n = await queue.get();
          sum += n;
        },
      }),
  );
  for (const thread of threads) thread.start();
  await allStarted(() => started, count);
  return async () => {
    for (let i = 0; i < count; i++) await queue.put(i);
    for (const thread of threads) await thread.join();
    return sum;
  };
};

// The commands that a TestThread can run.

import type { Held } from "../../../src/threading/lockable.ts";
import {
  portable,
  type SharedBarrier,
  type SharedCondition,
  type SharedEvent,
  type SharedQueue,
} from "../../../src/threading/os/index.ts";

/** Whether a command uses the async methods or those that block the thread. */
export type Mode = "async" | "blocking";
type AnyQueue = Omit<SharedQueue<unknown>, "~accepts">;
export const modes: readonly Mode[] = ["async", "blocking"];

interface Acquirable {
  acquire(timeoutMs?: number): Promise<Held | false>;
  acquireSync(timeoutMs?: number): Held | false;
  tryAcquire(): Held | false;
  release(): void;
}

async function acquire(lock: Acquirable, mode: Mode, timeoutMs?: number): Promise<boolean> {
  const held = mode === "async" ? await lock.acquire(timeoutMs) : lock.acquireSync(timeoutMs);
  return held !== false;
}

export const commands = {
  acquire,
  tryAcquire: (lock: Acquirable) => lock.tryAcquire() !== false,
  release: (lock: Acquirable) => lock.release(),
  /** Puts into `started`, then acquires and releases. */
  acquireAndRelease: async (lock: Acquirable, mode: Mode, started: SharedQueue<number>) => {
    await started.put(1);
    await acquire(lock, mode);
    lock.release();
  },
  /** Acquires and releases `loops` times. Returns how often another thread held the lock at the same time. */
  countOverlaps: async (lock: Acquirable, mode: Mode, isHeld: SharedEvent, loops: number) => {
    let overlaps = 0;
    for (let i = 0; i < loops; i++) {
      await acquire(lock, mode);
      if (isHeld.isSet()) overlaps++;
      isHeld.set();
      for (let spin = 0; spin < 50; spin++) if (!isHeld.isSet()) overlaps++;
      isHeld.clear();
      lock.release();
    }
    return overlaps;
  },
  acquireTwice: async (lock: Acquirable, mode: Mode) => {
    await acquire(lock, mode);
    const again = await acquire(lock, mode, 0);
    if (again) lock.release();
    lock.release();
    return again;
  },
  waitForEvent: async (event: SharedEvent, mode: Mode, timeoutMs?: number) =>
    mode === "async" ? await event.wait(timeoutMs) : event.waitSync(timeoutMs),
  /** Puts into `waiting` while it holds the lock, then waits. Returns the result of the wait. */
  waitForNotify: async (
    condition: SharedCondition,
    mode: Mode,
    waiting: SharedQueue<number>,
    timeoutMs?: number,
  ) => {
    await acquire(condition, mode);
    await waiting.put(1);
    const notified =
      mode === "async" ? await condition.wait(timeoutMs) : condition.waitSync(timeoutMs);
    condition.release();
    return notified;
  },
  notifyAndRelease: (condition: SharedCondition) => {
    condition.notify();
    condition.release();
  },
  waitForFlag: async (condition: SharedCondition, mode: Mode, flag: SharedEvent) => {
    await acquire(condition, mode);
    const isSet = () => flag.isSet();
    const result = mode === "async" ? await condition.waitFor(isSet) : condition.waitForSync(isSet);
    condition.release();
    return result;
  },
  waitAtBarrier: async (barrier: SharedBarrier, mode: Mode, timeoutMs?: number) =>
    mode === "async" ? await barrier.wait(timeoutMs) : barrier.waitSync(timeoutMs),
  put: async (queue: AnyQueue, mode: Mode, value: unknown, timeoutMs?: number) =>
    mode === "async" ? await queue.put(value, timeoutMs) : queue.putSync(value, timeoutMs),
  get: async (queue: AnyQueue, mode: Mode, timeoutMs?: number) =>
    mode === "async" ? await queue.get(timeoutMs) : queue.getSync(timeoutMs),
  /** Returns the sum of the values up to null, and calls taskDone for each. */
  sum: async (queue: SharedQueue<number | null>, mode: Mode) => {
    let sum = 0;
    for (;;) {
      const value = mode === "async" ? await queue.get() : queue.getSync();
      if (value === null) break;
      sum += value;
      queue.taskDone();
    }
    queue.taskDone();
    return sum;
  },
  joinQueue: async (queue: AnyQueue, mode: Mode) =>
    mode === "async" ? await queue.join() : queue.joinSync(),
};

export type Commands = typeof commands;

export type Request = { readonly command: keyof Commands; readonly args: readonly unknown[] };

/** The result of a command, or its error. */
export type Response =
  { readonly result: unknown } | { readonly name: string; readonly message: string };

/** Runs the requested commands until it gets null. */
export const serve = portable(
  import.meta.url,
  async (requests: SharedQueue<Request | null>, responses: SharedQueue<Response>) => {
    for (let next = await requests.get(); next !== null; next = await requests.get()) {
      const command = commands[next.command] as (...args: readonly unknown[]) => unknown;
      try {
        await responses.put({ result: await command(...next.args) });
      } catch (error) {
        const { name, message } = error as Error;
        await responses.put({ name, message });
      }
    }
  },
);

// sleep and monotonic, and the wait reasons in deadlock reports.

import { describe, expect, it } from "vitest";
import { DeadlockError, simulate } from "../../src/testing/index.ts";
import {
  Barrier,
  Condition,
  Event,
  Future,
  Lock,
  monotonic,
  Queue,
  RLock,
  Semaphore,
  SimpleQueue,
  sleep,
  Thread,
  ValueError,
} from "../../src/threading/index.ts";
import { Bunch, onSchedules } from "./bunch.ts";

describe("sleep", () => {
  it(
    "takes the given time, in several threads at once",
    onSchedules(async () => {
      const start = monotonic();
      const woken: number[] = [];
      await new Bunch(3, async (index) => {
        await sleep(30 - 10 * index);
        woken.push(monotonic() - start);
      }).join();
      expect(woken).toEqual([10, 20, 30]);
    }),
  );

  it(
    "takes no time with 0, and lets other threads run",
    onSchedules(async () => {
      const start = monotonic();
      let turns = 0;
      const thread = new Thread({ target: () => turns++ });
      thread.start();
      while (turns === 0) await sleep(0);
      expect(monotonic() - start).toBe(0);
    }),
  );

  it.each([-1, Number.NaN])("rejects %d ms", async (durationMs) => {
    await expect(sleep(durationMs)).rejects.toThrow(ValueError);
    await expect(sleep(durationMs)).rejects.toThrow("sleep length must be non-negative");
  });
});

describe("a deadlock report", () => {
  const started = (target: () => unknown) => {
    const thread = new Thread({ target, name: "waiting" });
    thread.start();
    return thread;
  };

  it.each([
    [
      "Lock.acquire on lock N",
      async () => {
        const lock = new Lock();
        await lock.acquire();
        await lock.acquire();
      },
    ],
    [
      "RLock.acquire on rlock N (owner waiting)",
      async () => {
        const lock = new RLock();
        const owner = started(() => lock.acquire());
        await owner.join();
        await lock.acquire();
      },
    ],
    [
      "Condition.wait on condition N (lock N)",
      async () => {
        const condition = new Condition(new Lock());
        await condition.acquire();
        await condition.wait();
      },
    ],
    ["Semaphore.acquire on semaphore N (value 0)", () => new Semaphore(0).acquire()],
    ["Event.wait on event N", () => new Event().wait()],
    ["Barrier.wait on barrier N (1 of 2 waiting)", () => new Barrier(2).wait()],
    ["Queue.get on queue N (qsize 0)", () => new Queue().get()],
    ["SimpleQueue.get on queue N (qsize 0)", () => new SimpleQueue().get()],
    [
      "Queue.put on queue N (qsize 1 of 1)",
      async () => {
        const queue = new Queue<number>(1);
        await queue.put(1);
        await queue.put(2);
      },
    ],
    ["Future.result on <Future state=pending>", () => new Future().result()],
    ["Thread.join on <Thread(waiting, started 2)>", () => started(() => new Event().wait()).join()],
  ])("names the wait reason %s", async (text, wait: () => unknown) => {
    const error: unknown = await simulate(1, async () => {
      await wait();
    }).catch((reason: unknown) => reason);
    expect(error).toBeInstanceOf(DeadlockError);
    const numbered = /(?<=(?:lock|condition|semaphore|event|barrier|queue) )\d+/g;
    expect(String(error).replace(numbered, "N")).toContain(text);
  });
});

// A SharedRLock among the Threads of one OS thread.

import { describe, expect, it } from "vitest";
import { Event, RuntimeError, sleep, withLock } from "../../../src/threading/index.ts";
import {
  OsThread,
  SharedCondition,
  SharedQueue,
  SharedRLock,
} from "../../../src/threading/os/index.ts";
import { Bunch } from "../bunch.ts";
import { countWithSibling } from "./targets.ts";

// This comes first, while no lock has been made.
it("works on both sides if it is made and received after an OsThread has started", async () => {
  const [locks, totals] = [new SharedQueue<SharedRLock>(), new SharedQueue<number>()];
  const thread = new OsThread({ target: countWithSibling, args: [locks, totals] });
  thread.start();
  await totals.get();
  const lock = new SharedRLock();
  await withLock(lock, () => locks.put(lock));
  expect(await totals.get()).toBe(20);
  await thread.join();
});

it("keeps Threads apart, and lets each enter again", async () => {
  const lock = new SharedRLock();
  let total = 0;
  const add = async () => {
    const before = total;
    await withLock(lock, () => sleep(0));
    total = before + 1;
  };
  await new Bunch(3, async () => {
    for (let n = 0; n < 10; n++) await withLock(lock, add);
  }).join();
  expect([total, lock.locked()]).toEqual([30, false]);
});

describe("while a sibling", () => {
  it("holds it, a Thread can neither enter, release, notify nor block for good", async () => {
    const lock = new SharedRLock();
    using _ = await lock.acquire();
    await new Bunch(1, () => {
      expect([lock.tryAcquire(), lock.acquireSync(1)]).toEqual([false, false]);
      expect(() => lock.release()).toThrow("cannot release un-acquired lock");
      expect(() => new SharedCondition(lock).notify()).toThrow("un-acquired lock");
      expect(() => lock.acquireSync()).toThrow(RuntimeError);
      expect(() => lock.acquireSync(Infinity)).toThrow("another Thread of this OS thread holds");
    }).join();
  });

  it("waits for it, the owner can enter again, but cannot block in a condition", async () => {
    const [lock, isWaiting] = [new SharedRLock(), new Event()];
    const held = await lock.acquire();
    const sibling = new Bunch(1, () => {
      isWaiting.set();
      return withLock(lock, () => {});
    });
    await isWaiting.wait();
    lock.acquireSync()[Symbol.dispose]();
    expect(() => new SharedCondition(lock).waitSync(1)).toThrow("this OS thread waits for");
    held[Symbol.dispose]();
    await sibling.join();
  });
});

it("is released through its Held, whoever disposes of that", async () => {
  const lock = new SharedRLock();
  const held = await lock.acquire();
  await new Bunch(1, () => held[Symbol.dispose]()).join();
  expect(lock.locked()).toBe(false);
});

it("a wait for a condition lets a sibling in, and restores the owner's depth", async () => {
  const lock = new SharedRLock();
  const condition = new SharedCondition(lock);
  await Promise.all([lock.acquire(), lock.acquire()]);
  const sibling = new Bunch(1, () => withLock(condition, () => condition.notify()));
  expect(await condition.wait()).toBe(true);
  await sibling.join();
  for (let n = 0; n < 2; n++) lock.release();
  expect(lock.locked()).toBe(false);
});

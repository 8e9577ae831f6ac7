// The death of a holder poisons every kind of shared lock in the same way. A second agent stands for the thread that dies.

import { describe, expect, it, vi } from "vitest";
import {
  PoisonedLockError,
  SharedCond,
  type SharedLocker,
  SharedMutex,
  SharedRWMutex,
} from "../../src/csp/parallel/index.ts";
import * as gen from "../../src/gen.ts";
import { go, withLock } from "../../src/index.ts";
import { SharedCondition, SharedLock, SharedRLock } from "../../src/threading/os/index.ts";
import { Agent, currentAgent, locationOf } from "../../src/workers/index.ts";
import { recoverFromDeath } from "../../src/workers/threads/recovery.ts";

type Lock = SharedMutex | SharedRWMutex | SharedLock | SharedRLock;

/** Returns another thread's handle of `lock`, and a function that makes that thread die. */
function onOtherThread<L extends Lock>(lock: L): [L, () => void] {
  const here = currentAgent();
  const there = new Agent(here.heap.words.buffer as SharedArrayBuffer);
  const { address } = locationOf(lock);
  there.handles.refer(address);
  const handle = there.handles.arrive(address) as L;
  return [handle, () => recoverFromDeath(here, there.heap.threadNumber)];
}

const tryTake = (lock: Lock) => ("tryLock" in lock ? lock.tryLock() : lock.tryAcquire());
const take = (lock: Lock) => ("lock" in lock ? lock.lock() : lock.acquire());

/** Takes `lock` on another thread, and returns a function that makes that thread die. */
function holdElsewhere(lock: Lock): () => void {
  const [theirs, die] = onOtherThread(lock);
  expect(tryTake(theirs)).toBeTruthy();
  return die;
}

function poisoned<L extends Lock>(lock: L): L {
  holdElsewhere(lock)();
  return lock;
}

function inGenerator(body: () => unknown) {
  return new Promise((resolve, reject) => {
    go(function* () {
      try {
        resolve(yield* body() as Generator<never>);
      } catch (error) {
        reject(error);
      }
    });
  });
}

const waysToLock = (locker: SharedLocker) => [
  () => locker.lock(),
  () => locker.lockSync(),
  () => locker.tryLock(),
  () => withLock(locker, () => expect.unreachable()),
  () => inGenerator(() => gen.lock(locker)),
];

function waysToTake(lock: Lock): (() => unknown)[] {
  if (lock instanceof SharedMutex) return waysToLock(lock);
  if (lock instanceof SharedRWMutex) return [lock, lock.rLocker()].flatMap(waysToLock);
  return [
    () => lock.acquire(),
    () => lock.acquire(0),
    () => lock.acquireSync(),
    () => lock.tryAcquire(),
    () => new SharedCondition(lock).acquire(),
  ];
}

describe.each<new () => Lock>([SharedMutex, SharedRWMutex, SharedLock, SharedRLock])(
  "a $name whose holder has died",
  (Kind) => {
    it("cannot be taken in any way until it is repaired", async () => {
      const lock = poisoned(new Kind());
      for (const way of waysToTake(lock))
        await expect(async () => way()).rejects.toThrow(PoisonedLockError);
      await expect(take(lock)).rejects.toThrow(`${lock.describe()} is poisoned`);
      expect([lock.ownerDied, await lock.repair(), lock.ownerDied]).toEqual([true, true, false]);
      expect(tryTake(lock)).toBeTruthy();
    });

    it("fails all that wait for it", async () => {
      const lock = new Kind();
      const die = holdElsewhere(lock);
      const waits = [take(lock), "rLock" in lock ? lock.rLock() : take(lock), take(lock)];
      die();
      for (const wait of await Promise.allSettled(waits))
        expect(wait).toMatchObject({ reason: expect.any(PoisonedLockError) });
      expect(await lock.repair()).toBe(true);
    });

    it("is not poisoned if that thread was only handed the lock, and never resumed", async () => {
      const lock = new Kind();
      const [theirs, die] = onOtherThread(lock);
      const held = await take(lock);
      take(theirs).catch(expect.unreachable);
      held[Symbol.dispose]();
      expect(tryTake(lock)).toBe(false);
      die();
      expect(tryTake(lock)).toBeTruthy();
    });

    it("is repaired once, under the lock, and others wait for that", async () => {
      const lock = poisoned(new Kind());
      const [theirs] = onOtherThread(lock);
      const [late, finish] = [vi.fn<() => void>(), vi.fn<() => void>()];
      const repaired = theirs.repair(
        () => new Promise<void>((resolve) => finish.mockImplementation(resolve)),
      );
      const waiting = take(lock);
      const second = lock.repair(late);
      await new Promise(setImmediate);
      expect([tryTake(lock), lock.ownerDied]).toEqual([false, true]);
      finish();
      expect(await repaired).toBe(true);
      (await waiting)[Symbol.dispose]();
      expect([await second, await lock.repair(late)]).toEqual([false, false]);
      expect(late).not.toHaveBeenCalled();
    });

    it("is repaired by a call that came before the death", async () => {
      const lock = new Kind();
      const die = holdElsewhere(lock);
      const repaired = lock.repair();
      die();
      expect([await repaired, lock.ownerDied]).toEqual([true, false]);
    });

    it("is repaired by the next caller if a repair fails", async () => {
      const lock = poisoned(new Kind());
      const failing = onOtherThread(lock)[0].repair(() => Promise.reject(new Error("no backup")));
      const next = lock.repair();
      await expect(failing).rejects.toThrow("no backup");
      expect(await next).toBe(true);
    });

    it("can be repaired by code that blocks", () => {
      const [lock, fix] = [poisoned(new Kind()), vi.fn<() => void>()];
      expect([0, 1].map(() => lock.repair(fix, { sync: true }))).toEqual([true, false]);
      expect(fix).toHaveBeenCalledOnce();
      expect(tryTake(lock)).toBeTruthy();
    });

    it("stays poisoned if the repair fails, or its thread dies", async () => {
      const lock = poisoned(new Kind());
      const [theirs, die] = onOtherThread(lock);
      for (const sync of [false, true]) {
        const repair = async (fix: () => unknown) => lock.repair(fix, { sync: sync as true });
        await expect(repair(() => JSON.parse("{"))).rejects.toThrow(SyntaxError);
        await expect(repair(function* () {})).rejects.toThrow("a plain or an async function");
        await expect(repair(true as never)).rejects.toThrow("repair: fix must be a function");
      }
      expect(() => lock.repair(async () => {}, { sync: true })).toThrow("must be synchronous");
      const failing = theirs.repair(() => Promise.reject(new Error("no backup")));
      await Promise.all([
        expect(take(lock)).rejects.toThrow(PoisonedLockError),
        expect(failing).rejects.toThrow("no backup"),
      ]);
      // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
      await new Promise((begun) => void theirs.repair(() => new Promise(() => begun(0))));
      die();
      expect(await lock.repair()).toBe(true);
    });
  },
);

describe("a wait for a condition takes its poisoned lock again, and then throws", () => {
  const lockers = {
    SharedMutex: (lock = new SharedMutex()) => [lock, lock] as const,
    SharedRWMutex: (lock = new SharedRWMutex()) => [lock, lock] as const,
    rLocker: (lock = new SharedRWMutex()) => [lock, lock.rLocker()] as const,
  };
  const forms = {
    await: (cond: SharedCond) => cond.wait(),
    generator: (cond: SharedCond) => inGenerator(() => gen.wait(cond)),
  };

  for (const [form, wait] of Object.entries(forms))
    it.each(Object.entries(lockers))(`with a %s, by ${form}`, async (_name, make) => {
      const [lock, locker] = make();
      const cond = new SharedCond(locker);
      const guard = await locker.lock();
      const waiting = wait(cond);
      (await lock.lock())[Symbol.dispose](); // the wait has begun
      const die = holdElsewhere(lock);
      const refused = lock.lock().catch((error) => error);
      cond.signal();
      await new Promise(setImmediate);
      die();
      await expect(waiting).rejects.toThrow(PoisonedLockError);
      guard[Symbol.dispose]();
      expect(await refused).toBeInstanceOf(PoisonedLockError);
      expect(() => locker.tryLock()).toThrow(PoisonedLockError);
      expect(await locker.repair()).toBe(true);
    });

  it.each([SharedLock, SharedRLock])("with a $name", async (Kind) => {
    const lock = new Kind();
    const condition = new SharedCondition(lock);
    const held = await condition.acquire();
    const waiting = condition.wait(1);
    poisoned(lock);
    await expect(waiting).rejects.toThrow(PoisonedLockError);
    expect(() => condition.waitSync(0)).toThrow(PoisonedLockError);
    held[Symbol.dispose]();
    expect([lock.locked(), await condition.repair()]).toEqual([false, true]);
  });
});

it("lets every waiter of a condition repair the lock and take it again", async () => {
  const mutex = new SharedMutex();
  const cond = new SharedCond(mutex);
  const waiters = [1, 2, 3].map(() =>
    withLock(mutex, () => cond.wait()).catch(async () => {
      const hasRepaired = await mutex.repair();
      return withLock(mutex, () => hasRepaired);
    }),
  );
  await withLock(mutex, () => {}); // the waits have begun
  const die = holdElsewhere(mutex);
  cond.broadcast();
  await new Promise(setImmediate);
  die();
  expect(await Promise.all(waiters)).toEqual([true, false, false]);
});

it("admits a reader that comes from a condition behind a writer that is refused", async () => {
  const rw = new SharedRWMutex();
  const conds = [new SharedCond(rw.rLocker()), new SharedCond(rw.rLocker())] as const;
  const waits = conds.map((cond) => rw.tryRLock() && cond.wait().catch((error) => error));
  poisoned(rw);
  conds[0].signal();
  await waits[0];
  const writer = rw.lock().catch((error) => error);
  conds[1].signal();
  await new Promise(setImmediate);
  rw.rUnlock();
  expect([await writer, await waits[1]]).toEqual(Array(2).fill(expect.any(PoisonedLockError)));
});

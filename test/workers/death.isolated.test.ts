// Threads that die at any step. A second agent stands for such a thread: an exception ends its operation before one of
// its atomic accesses. Whatever it was doing, the others get what it has passed on, or an error, and no lock stays locked.
// @module-tag slow-platform

import { describe, expect, it } from "vitest";
import {
  PoisonedLockError,
  SharedCond,
  SharedMutex,
  SharedRWMutex,
  SharedSemaphore,
} from "../../src/csp/parallel/index.ts";
import {
  SharedCondition,
  SharedLock,
  SharedQueue,
  SharedRLock,
} from "../../src/threading/os/index.ts";
import {
  Agent,
  currentAgent,
  locationOf,
  makeHeap,
  SharedLocation,
  type SharedObject,
  TooManyThreadsError,
  WorkerDiedError,
} from "../../src/workers/index.ts";
import { enrol } from "../../src/workers/memory/heap.ts";
import { handledObjects } from "../../src/workers/memory/object-head.ts";
import { livingThreads, setParent } from "../../src/workers/memory/thread-records.ts";
import { notify, recoverFromDeath } from "../../src/workers/threads/recovery.ts";
import { collectGarbage } from "../runtime/garbage.ts";

const died = new Error("the thread has died");

/** Calls `act`, and lets it die before its atomic access number `step`, from 0. Returns whether it has died. */
function actUntil(step: number, act: () => void): boolean {
  const { Atomics: real } = globalThis;
  let left = step;
  const get = (_: unknown, name: keyof Atomics) => {
    if (left-- === 0) throw died;
    return real[name];
  };
  globalThis.Atomics = new Proxy({}, { get: get as never }) as Atomics;
  try {
    act();
    return false;
  } catch (error) {
    if (error !== died) throw error;
    return true;
  } finally {
    globalThis.Atomics = real;
  }
}

/** Returns a handle of `object` that belongs to `agent`. */
function handleOf<T extends SharedObject>(agent: Agent, object: T): T {
  const { address } = locationOf(object);
  agent.handles.refer(address);
  const revive = object.constructor as new (at: SharedLocation) => T;
  return agent.handles.hold(new revive(new SharedLocation(agent, address)), address);
}

/** A lock, and how to use it. */
interface Use<T extends SharedObject> {
  readonly make: () => T;
  readonly acquire: (lock: T) => Promise<unknown>;
  readonly tryAcquire: (lock: T) => unknown;
  readonly release: (lock: T) => void;
}

const use = <T extends SharedObject>(of: Use<T>): Use<SharedObject> =>
  of as unknown as Use<SharedObject>;

const goLock = {
  acquire: (lock: SharedMutex | SharedRWMutex) => lock.lock(),
  tryAcquire: (lock: SharedMutex | SharedRWMutex) => lock.tryLock(),
  release: (lock: SharedMutex | SharedRWMutex) => lock.unlock(),
};
const pythonLock = {
  acquire: (lock: SharedLock | SharedRLock) => lock.acquire(),
  tryAcquire: (lock: SharedLock | SharedRLock) => lock.tryAcquire(),
  release: (lock: SharedLock | SharedRLock) => lock.release(),
};

it.each([
  ["SharedMutex", use({ make: () => new SharedMutex(), ...goLock })],
  ["SharedRWMutex", use({ make: () => new SharedRWMutex(), ...goLock })],
  [
    "SharedSemaphore",
    use<SharedSemaphore>({
      make: () => new SharedSemaphore(1),
      acquire: (semaphore) => semaphore.acquire(),
      tryAcquire: (semaphore) => semaphore.tryAcquire(),
      release: (semaphore) => semaphore.release(),
    }),
  ],
  ["SharedLock", use({ make: () => new SharedLock(), ...pythonLock })],
  ["SharedRLock", use({ make: () => new SharedRLock(), ...pythonLock })],
])(
  "%s passes on, is poisoned or breaks, whenever its owner dies while releasing it",
  async (_name, lock) => {
    const here = currentAgent();
    let passedOn = 0;
    for (let step = 0, hasDied = true; hasDied; step++) {
      const there = new Agent(here.heap.words.buffer as SharedArrayBuffer);
      const mine = lock.make();
      const theirs = handleOf(there, mine);
      expect(lock.tryAcquire(theirs)).toBeTruthy();
      const waiting = lock.acquire(mine);
      hasDied = actUntil(step, () => lock.release(theirs));
      recoverFromDeath(here, there.heap.threadNumber);
      try {
        await waiting;
        passedOn++;
        lock.release(mine);
        expect(lock.tryAcquire(mine)).toBeTruthy();
      } catch (error) {
        // Only a holder that has not begun to release the lock poisons it.
        const Failure =
          error instanceof PoisonedLockError && passedOn === 0
            ? PoisonedLockError
            : WorkerDiedError;
        expect(error).toBeInstanceOf(Failure);
        expect(() => lock.tryAcquire(mine)).toThrow(Failure);
      }
    }
    expect(passedOn).toBeGreaterThan(2);
  },
);

it("a queue that is broken by a death can be collected", async () => {
  const { heap, thread } = currentAgent();
  const address = (() => {
    const queue = new SharedQueue<number>();
    queue.putNowait(1);
    const dead = enrol(heap.words);
    heap.words[locationOf(queue).address] = dead << 1; // it holds the lock
    recoverFromDeath(currentAgent(), dead);
    expect(() => queue.getNowait()).toThrow(WorkerDiedError);
    return locationOf(queue).address;
  })();
  // Disposing of it must not throw, which would end the process.
  for (let rounds = 0; rounds < 4; rounds++) await collectGarbage();
  expect(handledObjects(heap.words, thread.record).map((held) => held.address)).not.toContain(
    address,
  );
});

describe("a condition that is broken by a death", () => {
  const cond = () => new SharedCond(new SharedMutex());
  const condition = () => new SharedCondition();

  it.each([
    ["SharedCond.wait", cond, (of: SharedCond) => of.wait()],
    ["SharedCond.waitSync", cond, async (of: SharedCond) => of.waitSync()],
    ["SharedCondition.wait", condition, (of: SharedCondition) => of.wait()],
    ["SharedCondition.waitSync", condition, async (of: SharedCondition) => of.waitSync()],
  ] as [string, () => SharedCond | SharedCondition, (of: object) => Promise<unknown>][])(
    "%s throws, and holds the lock again",
    async (_name, make, wait) => {
      const { heap, thread } = currentAgent();
      const broken = make();
      if (broken instanceof SharedCond) broken.L.lockSync();
      else broken.acquireSync();
      const dead = enrol(heap.words);
      const die = () => {
        heap.words[locationOf(broken).address] = dead << 1; // it holds the lock of the monitor
        recoverFromDeath(currentAgent(), dead);
      };
      const wakeUp = thread.await;
      thread.await = (...args) => {
        die();
        thread.await = wakeUp;
        return thread.await(...args);
      };
      const waiting = wait(broken);
      if (thread.await !== wakeUp) die();
      thread.await = wakeUp;
      await expect(waiting).rejects.toThrow(WorkerDiedError);
      if (broken instanceof SharedCond) broken.L.unlock();
      else broken.release();
    },
  );
});

it("a wait for a lock ends even if its owner's parent dies while it cleans up after the owner", async () => {
  const here = currentAgent();
  const { words } = here.heap;
  // The steps up to the one in which the lock has passed on, and some more.
  for (let step = 0; step < 12; step++) {
    const [parent, child] = [0, 1].map(() => new Agent(words.buffer as SharedArrayBuffer)) as [
      Agent,
      Agent,
    ];
    setParent(words, child.heap.threadNumber, parent.heap.threadNumber);
    const mutex = new SharedMutex();
    handleOf(child, mutex).lockSync();
    const waiting = mutex.lock();
    expect(actUntil(step, () => recoverFromDeath(parent, child.heap.threadNumber))).toBe(true);
    recoverFromDeath(here, parent.heap.threadNumber);
    await expect(waiting).rejects.toMatchObject({
      name: expect.stringMatching(/^(WorkerDied|PoisonedLock)Error$/),
    });
  }
});

it("a death can be cleaned up after even if a thread has been refused since there were too many", () => {
  const memory = makeHeap(1 << 18);
  const [here, there] = [new Agent(memory), new Agent(memory)];
  expect(() => {
    for (;;) enrol(here.heap.words);
  }).toThrow(TooManyThreadsError);
  recoverFromDeath(here, there.heap.threadNumber);
  expect(livingThreads(here.heap.words)).not.toContain(there.heap.threadNumber);
});

it("notices leave nothing in shared memory once they were received", () => {
  const memory = makeHeap(1 << 18);
  const [here, there] = [new Agent(memory), new Agent(memory)];
  for (let i = 0; i < 10_000; i++) {
    notify(here, there.thread.record);
    there.thread.poll();
  }
  expect(here.heap.tryAllocate(1)).toBeGreaterThan(0);
});

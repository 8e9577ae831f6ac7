// The ways in which a worker can be stuck when its call is cancelled.

import { threadId } from "node:worker_threads";
import { recv, select, trySelect } from "goroutine-kit";
import {
  parallel,
  SharedCond,
  SharedMutex,
  SharedOnce,
  SharedRWMutex,
  SharedSemaphore,
  SharedWaitGroup,
  sharedChan,
} from "../../../src/csp/parallel/index.ts";
import {
  SharedBarrier,
  SharedCondition,
  SharedEvent,
  SharedLock,
  SharedQueue,
} from "../../../src/threading/os/index.ts";
import { currentAgent } from "../../../src/workers/index.ts";
import { futexOf } from "../../../src/workers/waiting/parker.ts";

const HOUR_MS = 3_600_000;
const ignore = () => {};

/** Calls that block forever. */
export const blockingCalls: Record<string, () => unknown> = {
  recvSync: () => sharedChan().recvSync(),
  "recvSync with a buffer": () => sharedChan(1).recvSync(),
  recvOkSync: () => sharedChan().recvOkSync(),
  recvBatchSync: () => sharedChan(4).recvBatchSync(2),
  sendSync: () => sharedChan<string>().sendSync("a value that needs a block of its own"),
  "sendSync with a buffer": (ch = sharedChan<number>(1)) => [ch.sendSync(1), ch.sendSync(2)],
  sendBatchSync: () => sharedChan<number>(1).sendBatchSync([1, 2, 3]),
  lockSync: (mutex = new SharedMutex()) => [mutex.lockSync(), mutex.lockSync()],
  rLockSync: (mutex = new SharedRWMutex()) => [mutex.lockSync(), mutex.rLockSync()],
  acquireSync: (permits = new SharedSemaphore(1)) => [permits.acquireSync(), permits.acquireSync()],
  doSync: (once = new SharedOnce()) => once.doSync(() => once.doSync(ignore)),
  "waitSync of a group": (group = new SharedWaitGroup()) => [group.add(1), group.waitSync()],
  "waitSync of a cond": (mutex = new SharedMutex()) => [
    mutex.lockSync(),
    new SharedCond(mutex).waitSync(),
  ],
  "waitSync of a condition": (condition = new SharedCondition()) => [
    condition.acquireSync(),
    condition.waitSync(),
  ],
  "waitSync of a barrier": () => new SharedBarrier(2).waitSync(),
  "waitSync of an event, with a timeout": () => new SharedEvent().waitSync(HOUR_MS),
  "acquireSync of a lock": (lock = new SharedLock()) => [lock.acquireSync(), lock.acquireSync()],
  getSync: () => new SharedQueue().getSync(),
  putSync: (queue = new SharedQueue<number>(1)) => [queue.putSync(1), queue.putSync(2)],
};

/** Operations after which the worker is stuck in code of its own. */
export const lastOperations: Record<string, () => unknown> = {
  "a send": () => sharedChan<number>(1).sendSync(1),
  "a timeout": () => new SharedEvent().waitSync(0),
  "a trySelect": () => trySelect([recv(sharedChan()), recv(sharedChan())]),
  // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
  "the start of a receive": () => void sharedChan().recv(),
  // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
  "the start of a select": () => void select([recv(sharedChan()), recv(sharedChan())]),
};

/** The words in which a worker reports its `threadId` once it is stuck, and 1 once it has halted at its gate. */
export const [STUCK, HALTED] = [0, 1];

export const getStuck = parallel(
  import.meta.url,
  function getStuck(name: string, memory: SharedArrayBuffer) {
    const report = new Int32Array(memory);
    const { words, record } = currentAgent().thread;
    const wait = Atomics.wait.bind(Atomics);
    Reflect.set(Atomics, "wait", (on: Int32Array, at: number, value: number, ms?: number) => {
      // The gate is a view of its own.
      if (on.buffer === words.buffer && on.byteOffset > 0) Atomics.store(report, HALTED, 1);
      else if (on === report || at === futexOf(record)) Atomics.store(report, STUCK, threadId);
      return wait(on, at, value, ms);
    });
    (blockingCalls[name] ?? lastOperations[name])?.();
    if (name in lastOperations) Atomics.wait(report, HALTED, 0);
  },
);

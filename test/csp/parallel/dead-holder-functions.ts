// Functions that hold shared objects until their worker is cancelled.

import { setImmediate as turn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import {
  parallel,
  type SharedChan,
  SharedMutex,
  SharedOnce,
  SharedRWMutex,
  SharedSemaphore,
} from "goroutine-kit/parallel";
import {
  OsThread,
  portable,
  SharedBoundedSemaphore,
  SharedLock,
  SharedRLock,
} from "goroutine-kit/threading/os";
import { currentAgent, locationOf } from "../../../src/workers/index.ts";
import { enter, leave } from "../../../src/workers/sync/monitor.ts";

interface Kind<T> {
  make(): T;
  take(lock: T): unknown;
  /** Takes it on the main thread, which must wait for the worker. */
  follow?(lock: T): unknown;
}

const kind = <T>(of: Kind<T>): Kind<object> => of as Kind<object>;

export const KINDS = {
  mutex: kind({ make: () => new SharedMutex(), take: (lock) => lock.lock() }),
  writer: kind({ make: () => new SharedRWMutex(), take: (lock) => lock.lock() }),
  reader: kind({
    make: () => new SharedRWMutex(),
    take: (lock) => lock.rLock(),
    follow: (lock) => lock.lock(),
  }),
  semaphore: kind({ make: () => new SharedSemaphore(1), take: (lock) => lock.acquire() }),
  once: kind({
    make: () => new SharedOnce(),
    // oxlint-disable-next-line typescript/no-floating-promises -- nobody may wait for it.
    take: (once) => void once.do(() => new Promise(() => {})),
    follow: (once) => once.do(() => {}),
  }),
  lock: kind({ make: () => new SharedLock(), take: (lock) => lock.acquire() }),
  rLock: kind({ make: () => new SharedRLock(), take: (lock) => lock.acquire() }),
  bounded: kind({ make: () => new SharedBoundedSemaphore(1), take: (lock) => lock.acquire() }),
};

async function takeNext(
  name: keyof typeof KINDS,
  locks: SharedChan<unknown>,
): Promise<WeakRef<object>> {
  const lock = locks.recvSync() as object;
  await KINDS[name].take(lock);
  return new WeakRef(lock);
}

/** Takes a lock of each kind, and reports those whose handles were collected. */
export const forgetLocks = parallel(import.meta.url, async (locks: SharedChan<unknown>) => {
  const handles = new Map<string, WeakRef<object>>();
  for (const name of Object.keys(KINDS))
    handles.set(name, await takeNext(name as keyof typeof KINDS, locks));
  setFlagsFromString("--expose-gc");
  for (let round = 0; round < 4; round++) {
    await turn();
    runInNewContext("gc")();
    await turn();
  }
  await locks.send([...handles].flatMap(([name, handle]) => (handle.deref() ? [] : name)));
  await locks.recv();
});

/** Stays inside the internal lock of `mutex` until the second word is set. */
const stayInside = portable(import.meta.url, (mutex: SharedMutex, words: Int32Array) => {
  const { address } = locationOf(mutex);
  enter(currentAgent().thread, address);
  Atomics.store(words, 0, 1);
  Atomics.wait(words, 1, 0);
  leave(currentAgent().heap.words, address);
  for (;;);
});

export const stayInsideOnChild = parallel(
  import.meta.url,
  async (mutex: SharedMutex, words: Int32Array) => {
    const thread = new OsThread({ target: stayInside, args: [mutex, words] });
    thread.start();
    await thread.join();
  },
);

export const waitFor = parallel(import.meta.url, (mutex: SharedMutex) => {
  mutex.lockSync();
  for (;;);
});

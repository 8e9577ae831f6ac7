// Targets for the tests of OsThread.

import { threadId } from "node:worker_threads";
import { chan } from "../../../src/index.ts";
import {
  currentThread,
  getIdent,
  RuntimeError,
  SystemExit,
  sleep,
  Thread,
  withLock,
} from "../../../src/threading/index.ts";
import {
  portable,
  type SharedBarrier,
  type SharedBoundedSemaphore,
  type SharedEvent,
  type SharedLock,
  type SharedQueue,
  type SharedRLock,
  type SharedSemaphore,
} from "../../../src/threading/os/index.ts";

export const putAll = portable(
  import.meta.url,
  async (queue: SharedQueue<unknown>, ...values: unknown[]) => {
    for (const value of values) await queue.put(value);
  },
);

/** Puts the id and the name of its thread. */
export const reportThread = portable(import.meta.url, (queue: SharedQueue<unknown>) => {
  queue.putSync([threadId, currentThread().name]);
});

/** Puts what it knows of its own thread, and then the ident of a Thread that it starts. */
export const reportIdents = portable(import.meta.url, async (queue: SharedQueue<unknown>) => {
  await queue.put([getIdent(), currentThread().ident, currentThread().daemon]);
  const inner = new Thread({ target: () => queue.put(getIdent()) });
  inner.start();
  await inner.join();
});

export const awaitEvent = portable(import.meta.url, (event: SharedEvent) => event.wait());

export const waitForEvent = portable(import.meta.url, (event: SharedEvent) => {
  event.waitSync();
});

export const fail = portable(import.meta.url, function fail(message: string) {
  throw new RuntimeError(message);
});

export const throwValue = portable(import.meta.url, async (value: unknown) => {
  throw value;
});

export const throwSystemExit = portable(import.meta.url, async () => {
  throw new SystemExit(3);
});

export const exitAbruptly = portable(import.meta.url, () => {
  process.exit(5);
});

export const neverSettle = portable(import.meta.url, () => new Promise(() => {}));

/** Returns once the timeout of an AbortSignal has ended its wait. */
export const timeOut = portable(import.meta.url, async () => {
  await chan<void>()
    .recv(AbortSignal.timeout(100))
    .catch(() => {});
});

export const exitHolding = portable(
  import.meta.url,
  (lock: SharedLock | SharedRLock | SharedSemaphore | SharedBoundedSemaphore) => {
    lock.acquireSync();
    process.exit(0);
  },
);

/** Waits at the barrier, and exits once the event is set. */
export const exitAtBarrier = portable(
  import.meta.url,
  async (barrier: SharedBarrier, event: SharedEvent) => {
    await Promise.race([barrier.wait(), event.wait()]);
    process.exit(0);
  },
);

export const nothing = portable(import.meta.url, () => {});

/** Receives a lock after its first await, and counts to 20 under it together with another Thread. */
export const countWithSibling = portable(
  import.meta.url,
  async (locks: SharedQueue<SharedRLock>, totals: SharedQueue<number>) => {
    let total = 0;
    await totals.put(total);
    const lock = await locks.get();
    const add = async () => {
      const before = total;
      await sleep(0);
      total = before + 1;
    };
    const count = async () => {
      for (let n = 0; n < 10; n++) await withLock(lock, add);
    };
    const sibling = new Thread({ target: count });
    sibling.start();
    await Promise.all([count(), sibling.join()]);
    await totals.put(total);
  },
);

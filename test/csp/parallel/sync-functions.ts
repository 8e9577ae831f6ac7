// Parallel functions for the tests of shared locks, wait groups and atomic numbers. They load and store guarded
// counters in two steps, so that a count is lost if two goroutines hold a lock at once.

import {
  type AtomicInt32,
  type AtomicInt64,
  parallel,
  type SharedChan,
  type SharedCond,
  type SharedMutex,
  type SharedOnce,
  type SharedRWMutex,
  type SharedSemaphore,
  type SharedWaitGroup,
} from "../../../src/csp/parallel/index.ts";

/** Whether a function uses the async methods or those that block the thread. */
export type Mode = "async" | "blocking";

/** Adds to a counter without atomicity: loads it, then stores it. */
function addUnguarded(counter: AtomicInt32, by: number): void {
  counter.store(counter.load() + by);
}

export const hammerMutex = parallel(
  import.meta.url,
  async (mutex: SharedMutex, counter: AtomicInt32, loops: number, mode: Mode) => {
    for (let i = 0; i < loops; i++) {
      if (i % 3 === 0 && mutex.tryLock()) {
        addUnguarded(counter, 1);
        mutex.unlock();
        continue;
      }
      using _ = mode === "async" ? await mutex.lock() : mutex.lockSync();
      addUnguarded(counter, 1);
    }
  },
);

/** Go's HammerRWMutex. `activity` is the number of active readers plus 10,000 for each active writer. */
export const write = parallel(
  import.meta.url,
  async (rw: SharedRWMutex, activity: AtomicInt32, loops: number, mode: Mode) => {
    for (let i = 0; i < loops; i++) {
      using _ = mode === "async" ? await rw.lock() : rw.lockSync();
      if (activity.add(10_000) !== 10_000)
        throw new Error("a writer did not have exclusive access");
      for (let spin = 0; spin < 100; spin++) activity.load();
      activity.add(-10_000);
    }
  },
);

export const read = parallel(
  import.meta.url,
  async (rw: SharedRWMutex, activity: AtomicInt32, loops: number, mode: Mode) => {
    for (let i = 0; i < loops; i++) {
      using _ = mode === "async" ? await rw.rLock() : rw.rLockSync();
      const at = activity.add(1);
      if (at < 1 || at >= 10_000) throw new Error("a reader and a writer were active at once");
      for (let spin = 0; spin < 100; spin++) activity.load();
      activity.add(-1);
    }
  },
);

/** The body of a goroutine in Go's testWaitGroup. */
export const passWaitGroups = parallel(
  import.meta.url,
  async (
    first: SharedWaitGroup,
    second: SharedWaitGroup,
    exited: SharedChan<boolean>,
    mode: Mode,
  ) => {
    first.done();
    if (mode === "async") await second.wait();
    else second.waitSync();
    await exited.send(true);
  },
);

export const doOnce = parallel(
  import.meta.url,
  async (once: SharedOnce, one: AtomicInt32, mode: Mode) => {
    const f = () => void one.add(1);
    if (mode === "async") await once.do(f);
    else once.doSync(f);
    return one.load();
  },
);

/** Waits for a token under the lock, takes it, and sends to `taken`. */
export const takeToken = parallel(
  import.meta.url,
  async (
    cond: SharedCond,
    tokens: AtomicInt32,
    running: SharedChan<boolean>,
    taken: SharedChan<boolean>,
    mode: Mode,
  ) => {
    using _ = mode === "async" ? await cond.L.lock() : cond.L.lockSync();
    await running.send(true);
    while (tokens.load() === 0) {
      if (mode === "async") await cond.wait();
      else cond.waitSync();
    }
    addUnguarded(tokens, -1);
    await taken.send(true);
  },
);

export const hammerSemaphore = parallel(
  import.meta.url,
  async (sem: SharedSemaphore, held: AtomicInt32, weight: number, loops: number, mode: Mode) => {
    for (let i = 0; i < loops; i++) {
      using _ = mode === "async" ? await sem.acquire(weight) : sem.acquireSync(weight);
      if (held.add(weight) > sem.size) throw new Error("more permits are held than exist");
      held.add(-weight);
    }
  },
);

export const countUp = parallel(
  import.meta.url,
  (a: AtomicInt32, b: AtomicInt64, loops: number) => {
    for (let i = 0; i < loops; i++) {
      a.add(1);
      for (let old = b.load(); !b.compareAndSwap(old, old + 1n); old = b.load());
    }
  },
);

/** Sends to `back` whether its first two arguments are the same object, then that object. */
export const sendTwice = parallel(
  import.meta.url,
  async (first: object, second: object, back: SharedChan<unknown>) => {
    await back.send(first === second);
    await back.send(first);
  },
);

/** Returns whether the mutex is the locker of the cond. */
export const isLockerOf = parallel(
  import.meta.url,
  (mutex: SharedMutex, cond: SharedCond) => cond.L === mutex,
);

/** Unlocks the locker of a cond, then locks and unlocks it. */
export const unlockAndLock = parallel(import.meta.url, async (cond: SharedCond) => {
  cond.L.unlock();
  using _ = await cond.L.lock();
});

// --------------------------------------------------------------------------- functions that exit

export const exitHoldingMutex = parallel(import.meta.url, (mutex: SharedMutex) => {
  mutex.lockSync();
  process.exit(0);
});

export const exitWriting = parallel(import.meta.url, (rw: SharedRWMutex) => {
  rw.lockSync();
  process.exit(0);
});

export const exitReading = parallel(import.meta.url, (rw: SharedRWMutex) => {
  rw.rLockSync();
  rw.rLockSync();
  process.exit(0);
});

export const exitHoldingPermits = parallel(
  import.meta.url,
  (sem: SharedSemaphore, weight: number) => {
    sem.acquireSync(weight);
    process.exit(0);
  },
);

export const exitInOnce = parallel(import.meta.url, (once: SharedOnce) => {
  once.doSync(() => process.exit(0));
});

/** Locks and acquires in an endless loop. Calls `begun.done()` after some iterations. */
export const hammerForever = parallel(
  import.meta.url,
  async (mutex: SharedMutex, sem: SharedSemaphore, begun: SharedWaitGroup, mode: Mode) => {
    for (let i = 0; ; i++) {
      {
        using _ = mode === "async" ? await mutex.lock() : mutex.lockSync();
      }
      const weight = 1 + (i % 2);
      {
        using _ = mode === "async" ? await sem.acquire(weight) : sem.acquireSync(weight);
      }
      if (i === 10) begun.done();
    }
  },
);

/** Waits for the mutex, and exits once it receives from `exit`. */
export const exitWaiting = parallel(
  import.meta.url,
  async (mutex: SharedMutex, exit: SharedChan<string>) => {
    await Promise.race([mutex.lock(), exit.recv()]);
    process.exit(0);
  },
);

// These are real threads, so they need the shared kinds
// of lock, queue and barrier. A method that ends in
// `Sync` blocks its thread.

import { AtomicInt32 } from "goroutine-kit/parallel";
import { main } from "goroutine-kit/threading";
import {
  OsThread,
  portable,
  SharedBarrier,
  SharedLock,
  SharedQueue,
} from "goroutine-kit/threading/os";

const WORKERS = 2;
const ROUNDS = 100_000;

// Stands in for a plain variable, which workers cannot
// share. Its load and its store are separate steps.
type Counter = AtomicInt32;

interface Shared {
  ready: SharedBarrier;
  unprotected: Counter;
  locked: Counter;
  lock: SharedLock;
  atomic: AtomicInt32;
  amounts: SharedQueue<number>;
}

function addUnprotected({ unprotected }: Shared) {
  unprotected.store(unprotected.load() + 1);
}

function addWithLock({ locked, lock }: Shared) {
  using _release = lock.acquireSync();
  locked.store(locked.load() + 1);
}

function addAtomically({ atomic }: Shared) {
  atomic.add(1);
}

function askOwner({ amounts }: Shared) {
  amounts.putSync(1);
}

async function own({ amounts }: Shared) {
  let counter = 0;
  for (let i = 0; i < WORKERS * ROUNDS; i++) {
    counter += await amounts.get();
  }
  return counter;
}

const work = portable(import.meta.url, (shared: Shared) => {
  shared.ready.waitSync();
  for (const add of [addUnprotected, addWithLock, addAtomically, askOwner]) {
    for (let i = 0; i < ROUNDS; i++) add(shared);
  }
});

main(async () => {
  const shared: Shared = {
    ready: new SharedBarrier(WORKERS),
    unprotected: new AtomicInt32(),
    locked: new AtomicInt32(),
    lock: new SharedLock(),
    atomic: new AtomicInt32(),
    amounts: new SharedQueue<number>(1024),
  };
  const workers = Array.from(
    { length: WORKERS },
    () => new OsThread({ target: work, args: [shared] }),
  );
  for (const worker of workers) worker.start();
  const owned = await own(shared);
  for (const worker of workers) await worker.join();

  console.log(`expected: ${WORKERS * ROUNDS}`);
  console.log(`unprotected: ${shared.unprotected.load()}`);
  console.log(`lock: ${shared.locked.load()}`);
  console.log(`atomic: ${shared.atomic.load()}`);
  console.log(`one owner: ${owned}`);
});

// These goroutines run on worker threads, so they need
// the shared kinds of mutex, channel and WaitGroup. A
// method that ends in `Sync` blocks its thread.

import { main, WaitGroup } from "goroutine-kit";
import {
  AtomicInt32,
  parallel,
  type SharedChan,
  SharedMutex,
  SharedWaitGroup,
  sharedChan,
} from "goroutine-kit/parallel";

const WORKERS = 2;
const ROUNDS = 100_000;

// Stands in for a plain variable, which workers cannot
// share. Its load and its store are separate steps.
type Counter = AtomicInt32;

interface Shared {
  ready: SharedWaitGroup;
  unprotected: Counter;
  locked: Counter;
  mutex: SharedMutex;
  atomic: AtomicInt32;
  amounts: SharedChan<number>;
}

function addUnprotected({ unprotected }: Shared) {
  unprotected.store(unprotected.load() + 1);
}

function addWithLock({ locked, mutex }: Shared) {
  using _unlock = mutex.lockSync();
  locked.store(locked.load() + 1);
}

function addAtomically({ atomic }: Shared) {
  atomic.add(1);
}

function askOwner({ amounts }: Shared) {
  amounts.sendSync(1);
}

async function own({ amounts }: Shared) {
  let counter = 0;
  for (let i = 0; i < WORKERS * ROUNDS; i++) {
    counter += (await amounts.recv()) ?? 0;
  }
  return counter;
}

const work = parallel(import.meta.url, (shared: Shared) => {
  shared.ready.done();
  shared.ready.waitSync();
  for (const add of [addUnprotected, addWithLock, addAtomically, askOwner]) {
    for (let i = 0; i < ROUNDS; i++) add(shared);
  }
});

main(async () => {
  const shared: Shared = {
    ready: new SharedWaitGroup(),
    unprotected: new AtomicInt32(),
    locked: new AtomicInt32(),
    mutex: new SharedMutex(),
    atomic: new AtomicInt32(),
    amounts: sharedChan<number>(1024),
  };
  shared.ready.add(WORKERS);
  const workers = new WaitGroup();
  for (let i = 0; i < WORKERS; i++) workers.go(work, shared);
  const owned = await own(shared);
  await workers.wait();

  console.log(`expected: ${WORKERS * ROUNDS}`);
  console.log(`unprotected: ${shared.unprotected.load()}`);
  console.log(`lock: ${shared.locked.load()}`);
  console.log(`atomic: ${shared.atomic.load()}`);
  console.log(`one owner: ${owned}`);
});

// Programs, selected by the argument, that deadlock across threads or only appear to.

import assert from "node:assert/strict";
import {
  GOMAXPROCS,
  parallel,
  type SharedChan,
  SharedMutex,
  sharedChan,
} from "../../../../src/csp/parallel/index.ts";
import { chan, go, main, sleep } from "../../../../src/index.ts";

const consume = parallel(import.meta.url, async function consume(from: SharedChan<number>) {
  await from.recv();
});

const consumeBlocking = parallel(
  import.meta.url,
  function consumeBlocking(from: SharedChan<number>) {
    from.recvSync();
  },
);

/** Locks a mutex and never unlocks it. */
const keep = parallel(
  import.meta.url,
  function keep(mutex: SharedMutex, locked: SharedChan<string>) {
    mutex.lockSync();
    locked.sendSync("locked");
    sharedChan<string>().recvSync();
  },
);

const square = parallel(import.meta.url, async function square(n: number) {
  return n * n;
});

/** Sends after sleeping for `afterMs`. */
const sendLate = parallel(
  import.meta.url,
  async function sendLate(to: SharedChan<string>, afterMs: number) {
    await sleep(afterMs);
    await to.send("sent");
  },
);

/** Sends after computing for `forMs`. */
const sendBusy = parallel(
  import.meta.url,
  async function sendBusy(to: SharedChan<string>, forMs: number) {
    const end = performance.now() + forMs;
    while (performance.now() < end);
    await to.send("sent");
  },
);

/** Waits for a local channel until a signal of the platform times out after `ms`. */
const timeOut = parallel(import.meta.url, async function timeOut(ms: number) {
  return await chan<string>()
    .recv(AbortSignal.timeout(ms))
    .catch((error: Error) => error.name);
});

const programs: Readonly<Record<string, () => Promise<void>>> = {
  /** Main and a goroutine on each of two workers wait. */
  async allThreads() {
    const empty = sharedChan<number>();
    go(consume, empty);
    go(consume, empty);
    await empty.recv();
  },
  /** Main and a worker block their threads. */
  async blocking() {
    const empty = sharedChan<number>();
    await square(1);
    go(consumeBlocking, empty);
    empty.recvSync();
  },
  /** Main and two workers block their threads. */
  async allBlocking() {
    GOMAXPROCS(2);
    const [empty, ready] = [sharedChan<number>(), sharedChan<string>()];
    for (const _ of [1, 2]) go(keep, new SharedMutex(), ready);
    for (const _ of [1, 2]) ready.recvSync();
    empty.recvSync();
  },
  /** Main waits for a local channel, and a worker is idle. */
  async idle() {
    await square(1);
    await chan<number>().recv();
  },
  /** Main waits for a shared channel, and there is no worker. */
  async noWorkers() {
    await sharedChan<number>().recv();
  },
  /** A worker has a timer. */
  async timer() {
    const late = sharedChan<string>();
    go(sendLate, late, 700);
    console.log(await late.recv());
  },
  /** A worker has a timer, and main blocks. */
  async timerBlocking() {
    const late = sharedChan<string>();
    await square(1);
    go(sendLate, late, 700);
    console.log(late.recvSync());
  },
  /** A worker waits for the timeout of a signal, then main for nothing. */
  async signalTimeout() {
    console.log(await timeOut(700));
    await chan<number>().recv();
  },
  /** Main has a timer, and a worker waits for main. */
  async mainTimer() {
    const late = sharedChan<number>();
    const consumed = consume(late);
    await sleep(700);
    await late.send(1);
    await consumed;
    console.log("sent");
  },
  /** A worker computes. */
  async busy() {
    const late = sharedChan<string>();
    go(sendBusy, late, 700);
    console.log(await late.recv());
  },
  /** Main waits for a local channel that closes once a worker has sent. */
  async activeWorker() {
    const late = sharedChan<string>(1);
    const ended = chan<void>();
    go(async () => {
      await sendLate(late, 700);
      ended.close();
    });
    await ended.recv();
    console.log(await late.recv());
  },
  /** Main blocks for the locks of blocked workers that it has just terminated. */
  async terminated() {
    GOMAXPROCS(2);
    const locked = sharedChan<string>();
    const workers = [1, 2].map(() => {
      const [mutex, controller] = [new SharedMutex(), new AbortController()];
      keep.until(controller.signal, mutex, locked).catch(() => {});
      return { mutex, controller };
    });
    for (const _ of workers) await locked.recv();
    for (const { mutex, controller } of workers) {
      await sleep(250); // the worker has been blocked for long
      controller.abort();
      assert.throws(() => mutex.lockSync(), { name: "PoisonedLockError" });
    }
    console.log("sent");
  },
};

main(async () => programs[process.argv[2] ?? ""]?.());

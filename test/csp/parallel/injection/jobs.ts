// The functions that the scenarios run on workers. Each takes the number of its call first, and reports to the main thread
// through the probe's marks, which the library knows nothing about.

import type { Context } from "goroutine-kit";
import {
  addressOf,
  background,
  currentAgent,
  go,
  parallel,
  placeOf,
  recv,
  type SharedChan,
  type SharedMutex,
  type SharedRWMutex,
  type SharedSemaphore,
  select,
  send,
  sharedChan,
  transfer,
  withinGate,
} from "./library.ts";
import { atomics, currentProbe } from "./probe.ts";

// The marks of a call.
export const RUNS = 0;
/** The number of the worker that ran it. */
export const WORKER = 1;
/** Its position among the calls that began, from 1. */
export const TURN = 2;
/** Set when it has got as far as it can alone. */
export const HAS_ARRIVED = 3;
/** Set by the scenario. */
export const MAY_GO_ON = 4;
export const HAS_SENT_RESULT = 5;
export const HOLDS_LOCKS = 6;
/** The address at which it has published the name of `produce`. */
export const NAME = 7;

/** The index of a mark. Calls are numbered from 1. */
export const markOf = (call: number, mark: number): number => 8 * call + mark;

export function setMark(call: number, mark: number, value = 1): void {
  atomics.store(currentProbe().marks, markOf(call, mark), value);
  atomics.notify(currentProbe().marks, markOf(call, mark));
}

/** The result of a call. It is too long for a slot, so it takes a block of shared memory. */
export const textOf = (call: number): string => `call ${call}; `.repeat(10);

/** Enough bytes to go through a port, rather than shared memory. */
export const TRANSFER_BYTES = 300_000;

/** A value that takes a block of shared memory, and has a transfer. */
export interface Parcel {
  readonly text: string;
  readonly buffer: ArrayBuffer;
}

export function parcelOf(text: string): Parcel {
  const buffer = new ArrayBuffer(TRANSFER_BYTES);
  return transfer({ text, buffer }, [buffer]);
}

function begin(call: number): void {
  const { marks, worker } = currentProbe();
  atomics.add(marks, markOf(call, RUNS), 1);
  setMark(call, WORKER, worker);
  setMark(call, TURN, atomics.add(marks, 0, 1) + 1);
}

/** Keeps the thread as busy as a computation would, until the scenario lets it go on. */
function compute(call: number): void {
  setMark(call, HAS_ARRIVED);
  atomics.wait(currentProbe().marks, markOf(call, MAY_GO_ON), 0);
}

function end<T>(call: number, result: T): T {
  // The answer is sent in the microtasks that follow the return.
  setImmediate(setMark, call, HAS_SENT_RESULT);
  return result;
}

export const echo = parallel(import.meta.url, function echo(call: number, text: string) {
  begin(call);
  return end(call, text);
});

export const slowEcho = parallel(import.meta.url, function slowEcho(call: number, text: string) {
  begin(call);
  compute(call);
  return end(call, text);
});

export const fail = parallel(import.meta.url, function fail(call: number, text: string): string {
  begin(call);
  throw new RangeError(text);
});

export const exit = parallel(import.meta.url, function exit(call: number, _text: string): string {
  begin(call);
  return process.exit(7);
});

/** Returns its bytes by a transfer or, in every second call, as a copy. */
export const move = parallel(import.meta.url, function move(call: number, bytes: Uint8Array) {
  begin(call);
  return end(call, call % 2 === 0 ? bytes : transfer(bytes, [bytes.buffer as ArrayBuffer]));
});

/** Returns the text in its shared buffer. */
export const readShared = parallel(
  import.meta.url,
  function readShared(call: number, bytes: Uint8Array, computes: boolean) {
    begin(call);
    if (computes) compute(call);
    return end(call, Buffer.from(bytes).toString());
  },
);

export const stream = parallel(import.meta.url, async function* stream(call: number, text: string) {
  begin(call);
  for (;;) yield text;
});

function makeParcel(call: number, text: string, _unused?: Parcel): Parcel {
  if (call === 0) throw new RangeError(text);
  begin(call);
  compute(call);
  return end(call, parcelOf(text));
}

/** Like `slowEcho`, with a transfer. */
export const produce = parallel(import.meta.url, makeParcel);

/** Begins a call that calls `produce`. That publishes a name, so do it now and note the address. */
function beginNested(call: number): void {
  begin(call);
  withinGate(() => setMark(call, NAME, addressOf(currentAgent().heap, placeOf(makeParcel))));
}

/** Has another worker run the call with the next number. */
export const delegate = parallel(
  import.meta.url,
  async function delegate(call: number, text: string) {
    beginNested(call);
    return end(call, (await produce.until(background(), call + 1, text)).text);
  },
);

/** Makes the calls with the next four numbers, and receives none of their results. */
export const leaveCalls = parallel(
  import.meta.url,
  async function leaveCalls(call: number, text: string) {
    beginNested(call);
    const controller = new AbortController();
    const leave = (result: Promise<Parcel>) => void result.catch(() => {});
    leave(produce.until(controller.signal, call + 1, text, parcelOf(text)));
    leave(produce.until(background(), call + 2, text, parcelOf(text)));
    controller.abort();
    // This fails on a worker, after the pool has answered the cancelled call.
    await produce(0, text).catch(() => {});
    leave(produce(call + 3, text, parcelOf(text)));
    leave(produce(call + 4, text, parcelOf(text)));
    compute(call);
    return end(call, text);
  },
);

/** Leaves a goroutine behind until `stay` is closed. */
export const linger = parallel(
  import.meta.url,
  function linger(call: number, text: string, stay: SharedChan<never>) {
    begin(call);
    go(() => stay.recv().catch(() => {}));
    return end(call, text);
  },
);

/** Never ends, but lets the other goroutines of its worker run. */
export const hang = parallel(import.meta.url, function hang(call: number, _text: string) {
  begin(call);
  setMark(call, HAS_ARRIVED);
  return new Promise<string>(() => {});
});

export interface Locks {
  readonly mutex: SharedMutex;
  readonly rwMutex: SharedRWMutex;
  readonly semaphore: SharedSemaphore;
}

/** Takes each kind of lock, and passes values by each kind of operation. */
export const useObjects = parallel(
  import.meta.url,
  async function useObjects(call: number, text: string, locks: Locks, out: SharedChan<unknown>) {
    begin(call);
    locks.mutex.lockSync();
    locks.mutex.unlock();
    await locks.mutex.lock();
    locks.rwMutex.rLockSync();
    locks.semaphore.acquireSync();
    setMark(call, HOLDS_LOCKS);
    const own = sharedChan<unknown>(1);
    own.trySend({ text, locks });
    own.recvSync();
    await select({ sent: send(own, text) });
    own.tryRecv();
    own.close();
    out.sendSync(text);
    await out.send(text);
    compute(call);
    return end(call, text);
  },
);

/** Leaves each kind of wait behind. The scenario ends those on `later` while this thread is too busy to notice. */
export const leaveWaits = parallel(
  import.meta.url,
  function leaveWaits(call: number, text: string, later: SharedChan<string>, ctx: Context) {
    begin(call);
    const [empty, full] = [sharedChan<string>(), sharedChan<string>()];
    const both = select({ received: recv(later), sent: send(full, text) });
    Promise.all([empty.recv(ctx), full.send(text), later.recv(), both]).catch(() => {});
    compute(call);
    return end(call, text);
  },
);

/** Leaves a goroutine behind, which takes the mutex and then never pauses. */
export const leaveGoroutine = parallel(
  import.meta.url,
  function leaveGoroutine(call: number, text: string, { mutex }: Locks, start: SharedChan<string>) {
    begin(call);
    go(async () => {
      await start.recv();
      mutex.lockSync();
      compute(call);
    });
    return end(call, text);
  },
);

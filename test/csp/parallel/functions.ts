// Parallel functions for the tests of the worker pool.

import { threadId } from "node:worker_threads";
import {
  isMainThread,
  parallel,
  type SharedChan,
  sharedChan,
} from "../../../src/csp/parallel/index.ts";
import { Gosched } from "../../../src/gen.ts";
import type { Context } from "../../../src/index.ts";

export const add = parallel(import.meta.url, async (a: number, b: number) => a + b);

export const threadInfo = parallel(import.meta.url, function threadInfo() {
  return { thread: threadId, isMainThread };
});

export const echo = parallel(import.meta.url, (value: unknown): unknown => value);

export const double = parallel(import.meta.url, function* double(n: number) {
  yield* Gosched();
  return n * 2;
});

class OddError extends Error {
  override readonly name = "OddError";
  readonly code = "ODD";
}

export const fail = parallel(import.meta.url, async function fail(message: string) {
  throw new OddError(message, { cause: new RangeError("because") });
});

export const throwValue = parallel(import.meta.url, (value: unknown) => {
  throw value;
});

export const increment = parallel(
  import.meta.url,
  async function increment(from: SharedChan<number>, to: SharedChan<number>) {
    for await (const n of from) await to.send(n + 1);
    to.close();
  },
);

export const exit = parallel(import.meta.url, function exit(status: number) {
  process.exit(status);
});

export const receive = parallel(import.meta.url, async function receive(from: SharedChan<number>) {
  return await from.recv();
});

export const addOnAnother = parallel(import.meta.url, async (n: number) => add(n, 1));

/** Never ends and never yields. */
export const spin = parallel(import.meta.url, function spin() {
  for (;;) if (Number.isNaN(performance.now())) return;
});

/** Throws an error outside its promise, which ends the worker. */
export const crash = parallel(import.meta.url, async function crash(message: string) {
  setTimeout(() => {
    throw new Error(message);
  });
  await sharedChan<never>().recv();
});

/** Sends "running", then spins without yielding until `until` is cancelled. */
export const spinUntil = parallel(
  import.meta.url,
  function spinUntil(until: Context | AbortSignal, running: SharedChan<string>) {
    running.trySend("running");
    if (until instanceof AbortSignal) while (!until.aborted);
    else while (until.err() === undefined);
    return "cancelled";
  },
);

/** Cancels a call that never yields, then makes one that returns. Returns the outcomes of both. */
export const cancelCall = parallel(import.meta.url, async (running: SharedChan<string>) => {
  const [controller, never] = [new AbortController(), new AbortController().signal];
  const spinning = spinUntil.until(controller.signal, never, running);
  await running.recv();
  controller.abort(new Error("enough"));
  const cancelled = await spinning.catch((error: Error) => error.message);
  return [cancelled, await add.until(never, 1, 2)];
});

/** Starts a call that never yields, then ends its worker. */
export const abandonCall = parallel(import.meta.url, async (running: SharedChan<string>) => {
  const never = new AbortController().signal;
  spinUntil.until(never, never, running).catch(() => {});
  await running.recv();
  process.exit(5);
});

export const receiveBlocking = parallel(import.meta.url, (from: SharedChan<number>) =>
  from.recvSync(),
);

/** Sends the id of its thread to `arrived`, then blocks the thread until `gate` is closed. */
export const blockUntilClosed = parallel(
  import.meta.url,
  (arrived: SharedChan<number>, gate: SharedChan<never>) => {
    arrived.sendSync(threadId);
    gate.recvOkSync();
  },
);

export const sendAll = parallel(import.meta.url, (to: SharedChan<number>, values: number[]) => {
  for (const value of values) to.sendSync(value);
});

// Anonymous: reports and errors name it by its module and number.
export const exitAnonymously = parallel(import.meta.url, () => process.exit(4));

export const failWithFunctionAsCause = parallel(import.meta.url, () => {
  throw new Error("odd", { cause: Number.parseInt });
});

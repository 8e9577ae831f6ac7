// The functions of fork-join.isolated.test.ts.

import type { KeyObject } from "node:crypto";
import { setImmediate as turn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import threads from "node:worker_threads";
import { parallel, type SharedWaitGroup } from "../../../src/csp/parallel/index.ts";
import { portable } from "../../../src/threading/os/index.ts";
import { startData } from "../../../src/workers/platform/start-data.ts";

/** The words of the buffer that each call gets. */
export const [RUNS, ANSWER, MAY_END] = [0, 1, 2];

/** Each kind of object holds a number. */
function numberIn(object: unknown): number | Promise<number> {
  if (object instanceof WebAssembly.Memory) return numberIn(object.buffer);
  if (object instanceof WebAssembly.Module)
    return WebAssembly.Module.customSections(object, "n").length;
  if (object instanceof SharedArrayBuffer) return new Uint8Array(object)[0] as number;
  if (object instanceof ArrayBuffer) return object.byteLength;
  if (object instanceof Blob) return object.text().then(Number);
  if (object instanceof CryptoKey) return Reflect.get(object.algorithm, "length") / 8;
  return (object as KeyObject).symmetricKeySize as number;
}

/** Reports the number in `object` through `words`, so that a blocked thread can read it. */
async function report(words: Int32Array, object: unknown): Promise<void> {
  Atomics.add(words, RUNS, 1);
  Atomics.store(words, ANSWER, await numberIn(object));
  Atomics.notify(words, ANSWER);
}

export const reportPortable = portable(import.meta.url, report);

export const reportParallel = parallel(import.meta.url, (words: Int32Array, object: unknown) =>
  report(words, object),
);

export const reportAndYield = parallel(
  import.meta.url,
  async function* reportAndYield(words: Int32Array, object: unknown) {
    yield await report(words, object);
  },
);

/** Keeps its worker as busy as a computation would. */
export const compute = parallel(import.meta.url, (words: Int32Array) => {
  Atomics.store(words, ANSWER, 1);
  Atomics.notify(words, ANSWER);
  Atomics.wait(words, MAY_END, 0);
});

/** Counts itself in `words` and stays on its worker until it may end, without using `_unused`. */
async function stay(words: Int32Array, _unused: Int32Array): Promise<void> {
  Atomics.add(words, RUNS, 1);
  while (Atomics.load(words, MAY_END) === 0) await turn();
}

export const stayPortable = portable(import.meta.url, stay);

export const stayParallel = parallel(import.meta.url, (words: Int32Array, unused: Int32Array) =>
  stay(words, unused),
);

export const crash = parallel(import.meta.url, () => process.exit(1));
export const exit = portable(import.meta.url, (_words: Int32Array) => process.exit(1));
export const hang = portable(import.meta.url, (_words: Int32Array) => new Promise(() => {}));

/** The shared buffers that this worker has read from any port. */
const received: WeakRef<SharedArrayBuffer>[] = [];
const { receiveMessageOnPort } = threads;

threads.receiveMessageOnPort = (port) => {
  const taken = receiveMessageOnPort(port);
  for (const part of [taken?.message].flat())
    if (part instanceof SharedArrayBuffer) received.push(new WeakRef(part));
  return taken;
};

/** Counts the buffers of earlier calls on its worker. It blocks until `meeting` is done, so that each worker gets one call. */
export const countBuffers = parallel(import.meta.url, async (meeting: SharedWaitGroup) => {
  meeting.done();
  meeting.waitSync();
  setFlagsFromString("--expose-gc");
  await turn();
  runInNewContext("gc")();
  return {
    received: received.length,
    alive: received.splice(0).filter((buffer) => buffer.deref() !== undefined).length,
    hasUnread: receiveMessageOnPort(startData()?.loanPort as never) !== undefined,
  };
});

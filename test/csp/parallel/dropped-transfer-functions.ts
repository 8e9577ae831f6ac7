// Functions for the tests of calls that end without a use for their transfers.

import { go, type RecvChan, type SendChan } from "goroutine-kit";
import { parallel, type SharedChan, transfer } from "../../../src/csp/parallel/index.ts";

/** Too large to be copied instead, and a size that no other buffer has. */
export const BYTES = 100_008;

/** The ways to transfer a buffer in a list of arguments. A lone view of all of it has a fast path. */
export const shapes = {
  "a lone Uint8Array": (buffer) => [transfer(new Uint8Array(buffer), [buffer])],
  "a lone Float64Array": (buffer) => [transfer(new Float64Array(buffer), [buffer])],
  "a view beside a number": (buffer) => [transfer(new Uint8Array(buffer), [buffer]), 1],
} satisfies Record<string, (buffer: ArrayBuffer) => unknown[]>;

export type Shape = keyof typeof shapes;

export const drop = parallel(import.meta.url, function drop(..._values: unknown[]) {});

/** Sends on `steps` when it has begun, and never ends. */
export const occupy = parallel(import.meta.url, async function occupy(steps: SendChan<true>) {
  await steps.send(true);
  await new Promise(() => {});
});

/** Makes a call from a worker, and cancels it at once. */
export const cancelNested = parallel(import.meta.url, async function cancelNested(shape: Shape) {
  const controller = new AbortController();
  const call = drop.until(controller.signal, ...shapes[shape](new ArrayBuffer(BYTES)));
  controller.abort();
  await call.catch(() => {});
});

/** Leaves a goroutine on its worker until `done` is closed, so that cancelling a later call does not terminate that. */
export const settleIn = parallel(import.meta.url, function settleIn(done: RecvChan<true>) {
  go(async () => void (await done.recv()));
});

/** Sends on `steps` twice, transfers its result, and then sends once more. */
export const answerLate = parallel(
  import.meta.url,
  async function answerLate(shape: Shape, steps: SharedChan<true>) {
    for (let n = 0; n < 2; n++) await steps.send(true);
    setImmediate(() => steps.sendSync(true));
    return shapes[shape](new ArrayBuffer(BYTES))[0];
  },
);

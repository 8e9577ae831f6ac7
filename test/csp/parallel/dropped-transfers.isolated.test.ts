// The main thread holds a transferred buffer until a worker asks for it. If its call is cancelled first, the buffer must be
// freed, and must no longer count towards the next forced garbage collection.
// @module-tag slow-platform

import { afterAll, afterEach, describe, expect, it, vi } from "vitest";
import {
  GOMAXPROCS,
  sharedChan,
  shutdown,
  transfer,
  workerStats,
} from "../../../src/csp/parallel/index.ts";
import { Pacer } from "../../../src/workers/memory/pacer.ts";
import { collectGarbage } from "../../runtime/garbage.ts";
import {
  answerLate,
  BYTES,
  cancelNested,
  drop,
  occupy,
  type Shape,
  settleIn,
  shapes,
} from "./dropped-transfer-functions.ts";

GOMAXPROCS(1);
afterEach(shutdown);

// The library asks for the size of each buffer that it holds, which reveals those that the platform has made.
const seen = new Set<WeakRef<ArrayBuffer>>();
const byteLength = Object.getOwnPropertyDescriptor(ArrayBuffer.prototype, "byteLength") ?? {};
const sizeOf = (buffer?: ArrayBuffer): unknown => buffer && byteLength.get?.call(buffer);
Object.defineProperty(ArrayBuffer.prototype, "byteLength", {
  get(this: ArrayBuffer) {
    if (sizeOf(this) === BYTES) seen.add(new WeakRef(this));
    return sizeOf(this);
  },
});
afterAll(() => void Object.defineProperty(ArrayBuffer.prototype, "byteLength", byteLength));

/** Returns the bytes of transfers that the main thread counts, as it reports them when one more byte arrives. */
function countedBytes(): number {
  const [channel, byte] = [sharedChan<ArrayBuffer>(1), new ArrayBuffer(1)];
  using note = vi.spyOn(Pacer.prototype, "note");
  channel.trySend(transfer(byte, [byte]));
  const bytes = Number(note.mock.lastCall?.[0]) - 1;
  channel.tryRecv();
  return bytes;
}

async function held() {
  await collectGarbage();
  const buffers = new Set([...seen].map((ref) => ref.deref()).filter(sizeOf)).size;
  return { buffers, bytes: countedBytes() };
}

/** Makes a call with a transfer, checks that the main thread holds that, and ends the call with `end`. */
async function endWaiting(shape: Shape, end: (controller: AbortController) => unknown) {
  const [controller, buffer] = [new AbortController(), new ArrayBuffer(BYTES)];
  const { waiting } = workerStats();
  const call = drop.until(controller.signal, ...shapes[shape](buffer));
  expect([buffer.byteLength, countedBytes()]).toEqual([0, BYTES]);
  await Promise.all([end(controller), expect(call).rejects.toThrow(/abort|shut/i)]);
  expect(workerStats().waiting).toBe(waiting);
}

/** Occupies the only worker of `until` up to the shutdown. */
async function occupyWorker(): Promise<void> {
  const steps = sharedChan<true>();
  occupy.until(new AbortController().signal, steps).catch(() => {});
  await steps.recv();
}

const endings: Record<string, (shape: Shape) => Promise<unknown>> = {
  "is cancelled while its worker starts": (shape) => endWaiting(shape, (each) => each.abort()),
  async "is cancelled in the queue"(shape) {
    await occupyWorker();
    await endWaiting(shape, async (controller) => {
      expect(await held()).toEqual({ buffers: 1, bytes: BYTES });
      controller.abort();
    });
  },
  async "is shut down in the queue"(shape) {
    await occupyWorker();
    await endWaiting(shape, shutdown);
  },
  async "is cancelled by the worker that has made it"(shape) {
    await occupyWorker();
    await cancelNested(shape);
  },
  async "is cancelled before it returns that"(shape) {
    const [controller, done, steps] = [
      new AbortController(),
      sharedChan<true>(),
      sharedChan<true>(),
    ];
    // The pool prefers a new worker to one with goroutines, until it has two.
    for (let n = 0; n < 2; n++) await settleIn.until(controller.signal, done);
    const call = answerLate.until(controller.signal, shape, steps);
    await steps.recv();
    controller.abort();
    await expect(call).rejects.toBe(controller.signal.reason);
    for (let n = 0; n < 2; n++) await steps.recv();
    await shutdown();
  },
  "has run": (shape) => drop(...shapes[shape](new ArrayBuffer(BYTES))),
};

describe.each(Object.keys(shapes) as Shape[])("nothing is left of %s if its call", (shape) => {
  it.each(Object.entries(endings))("%s", async (_name, end) => {
    await end(shape);
    await expect.poll(held).toEqual({ buffers: 0, bytes: 0 });
  });
});

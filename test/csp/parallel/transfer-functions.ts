// Functions that the tests of transfers run on worker threads.

import type { RecvChan, SendChan } from "goroutine-kit";
import { parallel, type SharedChan, transfer } from "../../../src/csp/parallel/index.ts";
import { currentAgent } from "../../../src/workers/index.ts";
import { POSTED } from "../../../src/workers/memory/thread-records.ts";

/** Receives buffers, adds 1 to each byte, and transfers them to `to`. */
export const increment = parallel(
  import.meta.url,
  async function increment(
    from: SharedChan<ArrayBuffer>,
    to: SharedChan<ArrayBuffer>,
    mode: "blocking" | "async",
  ) {
    for (;;) {
      const buffer = mode === "blocking" ? from.recvSync() : await from.recv();
      if (buffer === undefined) return;
      const bytes = new Uint8Array(buffer);
      for (let i = 0; i < bytes.length; i++) bytes[i] = (bytes[i] as number) + 1;
      if (mode === "blocking") to.sendSync(transfer(buffer, [buffer]));
      else await to.send(transfer(buffer, [buffer]));
    }
  },
);

/** Receives a port and posts "hello" to it. */
export const greet = parallel(
  import.meta.url,
  async function greet(ports: RecvChan<{ port: MessagePort }>) {
    const { port } = (await ports.recv()) as { port: MessagePort };
    port.postMessage("hello");
  },
);

/** Makes buffers of the given sizes and transfers them to `to`. */
export const produce = parallel(
  import.meta.url,
  async function produce(to: SendChan<ArrayBuffer>, sizes: number[]) {
    for (const size of sizes) {
      const buffer = new ArrayBuffer(size);
      await to.send(transfer(buffer, [buffer]));
    }
    to.close();
  },
);

/** Returns the sizes of the buffers that it receives. */
export const measure = parallel(
  import.meta.url,
  async function measure(from: SharedChan<ArrayBuffer>) {
    const sizes: number[] = [];
    for await (const buffer of from) sizes.push(buffer.byteLength);
    return sizes;
  },
);

/** Writes 7 into shared memory. */
export const write = parallel(
  import.meta.url,
  async function write({ memory }: { memory: SharedArrayBuffer }) {
    new Uint8Array(memory)[0] = 7;
  },
);

/** Transfers a view back to its caller. */
export const giveBack = parallel(import.meta.url, function giveBack(view: Uint8Array) {
  return transfer(view, [view.buffer]);
});

/** Returns a view whose buffer has been transferred elsewhere. */
export const giveBackSpoilt = parallel(import.meta.url, function giveBackSpoilt() {
  const view = new DataView(new ArrayBuffer(8));
  structuredClone(view, { transfer: [view.buffer] });
  return view;
});

/** Blocks for each buffer without the fallback of polling. Returns how often it has waited for the main thread. */
export const receiveUnpolled = parallel(
  import.meta.url,
  function receiveUnpolled(from: SharedChan<ArrayBuffer>) {
    const wait = Atomics.wait.bind(Atomics);
    const posted = currentAgent().thread.record + POSTED;
    let waits = 0;
    Reflect.set(Atomics, "wait", (words: Int32Array, at: number, value: number, ms?: number) => {
      if (at === posted) waits++;
      return wait(words, at, value, at === posted ? undefined : ms);
    });
    while (from.recvSync() !== undefined);
    Atomics.wait = wait;
    return waits;
  },
);

/** Returns streams whose other ends stay on the worker. */
export const openStreams = parallel(import.meta.url, function openStreams() {
  const pipe = new TransformStream<number, number>();
  const streams = {
    silent: new ReadableStream<number>(),
    passedOn: new ReadableStream<number>(),
    empty: new ReadableStream<number>({ start: (out) => out.close() }),
    broken: new ReadableStream<number>({ start: (out) => out.error("broken") }),
    stuck: new WritableStream<number>({ write: () => new Promise(() => {}) }),
    input: pipe.writable,
    output: pipe.readable,
    transform: new TransformStream<number, number>(),
  };
  return transfer(streams, Object.values(streams));
});

export const readOne = parallel(
  import.meta.url,
  async function readOne(stream: ReadableStream<number>) {
    return (await stream.getReader().read()).value;
  },
);

/** Returns a part of a large array, and then overwrites the array, which throws if it has been moved. */
export const keepAndReturn = parallel(
  import.meta.url,
  async function keepAndReturn(asBuffer: boolean) {
    const kept = asBuffer ? Buffer.alloc(400_000, 7) : new Uint8Array(400_000).fill(7);
    setImmediate(() => kept.fill(0));
    return kept.subarray(100);
  },
);

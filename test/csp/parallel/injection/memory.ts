// Measures the use of shared memory to the byte, and counts transferred and shared buffers, while the main thread is the only one.

import assert from "node:assert/strict";
import { setImmediate as turn } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import * as jobs from "./jobs.ts";
import {
  currentAgent,
  FREE_LISTS,
  firstRecord,
  GOMAXPROCS,
  published,
  Segments,
  SMALLEST,
  sharedChan,
  shutdown,
} from "./library.ts";
import { Probe, setProbe } from "./probe.ts";

// While the flag is set, V8 rejects the cached code of Node's own modules, and each worker has to compile them.
setFlagsFromString("--expose-gc");
const gc = runInNewContext("gc") as () => void;
setFlagsFromString("--no-expose-gc");

// The layout of a thread's free lists, as in src/workers/memory/heap.ts.
const [LISTS, LIST_WORDS] = [7, 48];

/** Allocates all that the main thread never frees: its waiters, its list of handles and the names of the jobs. */
export async function allocateAhead(): Promise<void> {
  GOMAXPROCS(1);
  const { thread } = currentAgent();
  const waiters = Array.from({ length: 100 }, () => thread.waiter());
  for (const waiter of waiters) thread.putBack(waiter);
  Array.from({ length: 300 }, () => sharedChan());
  setProbe(new Probe({ scenario: "", fault: "pause", steps: [] }));
  await Promise.all(Object.values(jobs).map((job) => Object(job).warmUp?.()));
  await shutdown();
  setProbe(undefined);
}

/** Frees the names that workers have published for their own calls. The library keeps those for good. */
export function freeNames(names: readonly number[]): void {
  const { heap } = currentAgent();
  const freeText = (at: number) => heap.free(at, 1 + Math.ceil((heap.words[at] as number) / 4));
  const outlines = new Set<number>(names.map((name) => JSON.parse(published(heap, name)).outline));
  for (const name of names) freeText(name);
  for (const outline of outlines) {
    freeText(heap.words[outline] as number);
    heap.free(outline, 1);
  }
}

/** The jobs' buffers that this thread has had. */
const buffers = new Set<WeakRef<ArrayBuffer>>();

/** Notes each such buffer from now on. The library asks for the size of every buffer that it holds. */
export function watchBuffers(): void {
  const own = Object.getOwnPropertyDescriptor(ArrayBuffer.prototype, "byteLength");
  const seen = new WeakSet<ArrayBuffer>();
  Object.defineProperty(ArrayBuffer.prototype, "byteLength", {
    get(this: ArrayBuffer) {
      const bytes: unknown = own?.get?.call(this);
      if (bytes === jobs.TRANSFER_BYTES && !seen.has(this)) {
        seen.add(this);
        buffers.add(new WeakRef(this));
      }
      return bytes;
    },
  });
  const channel = sharedChan(1);
  channel.trySend(jobs.parcelOf(""));
  assert.equal(buffersInUse(), 1, "a buffer in transit goes unnoticed");
  channel.tryRecv();
}

/** Returns the number of those that are neither collected nor detached. */
export function buffersInUse(): number {
  for (const buffer of buffers) if (!buffer.deref()?.byteLength) buffers.delete(buffer);
  return buffers.size;
}

const sharedBuffers = new Set<WeakRef<SharedArrayBuffer>>();

/** Returns `text` in a SharedArrayBuffer of its own, which is counted until this thread has collected it. */
export function sharedBytesOf(text: string): Uint8Array {
  const bytes = new Uint8Array(new SharedArrayBuffer(text.length));
  bytes.set(Buffer.from(text));
  sharedBuffers.add(new WeakRef(bytes.buffer));
  return bytes;
}

export function sharedBuffersInUse(): number {
  for (const buffer of sharedBuffers) if (!buffer.deref()) sharedBuffers.delete(buffer);
  return sharedBuffers.size;
}

/** Collects garbage, and returns the bytes in use. */
export async function bytesInUse(): Promise<number> {
  const { heap, thread } = currentAgent();
  const { words } = heap;
  await turn();
  gc();
  await turn(); // runs the finalizers
  thread.poll(); // frees the notices
  let bytes = 0;
  for (const { size, count } of new Segments(words, firstRecord(words)).usage())
    bytes += 4 * size * count;
  const freeLists = words[thread.record + FREE_LISTS] as number;
  for (let list = 0; list < LISTS; list++)
    bytes -= (words[freeLists + list * LIST_WORDS] as number) * (4 << (SMALLEST + list));
  return bytes;
}

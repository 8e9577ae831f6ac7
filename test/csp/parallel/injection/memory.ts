// Measures the use of shared memory to the byte, and counts transferred buffers, while the main thread is the only one.

import { Session } from "node:inspector/promises";
import { setImmediate as turn } from "node:timers/promises";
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

/** Collects garbage, and returns the number of the jobs' buffers that this thread still has. */
export async function buffersInUse(): Promise<number> {
  const session = new Session();
  session.connect();
  const { result } = await session.post("Runtime.evaluate", {
    expression: "ArrayBuffer.prototype",
  });
  const { objects } = await session.post("Runtime.queryObjects", {
    prototypeObjectId: result.objectId as string,
  });
  const count = await session.post("Runtime.callFunctionOn", {
    objectId: objects.objectId,
    functionDeclaration: `function () { return this.filter((each) => each.byteLength === ${jobs.TRANSFER_BYTES}).length; }`,
  });
  session.disconnect();
  return count.result.value as number;
}

/** Collects garbage, and returns the bytes in use. */
export async function bytesInUse(): Promise<number> {
  const { heap, thread } = currentAgent();
  const { words } = heap;
  await turn();
  globalThis.gc?.();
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

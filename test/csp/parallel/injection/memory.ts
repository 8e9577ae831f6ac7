// Measures the use of shared memory to the byte, while the main thread is the only one.

import { setImmediate as turn } from "node:timers/promises";
import * as jobs from "./jobs.ts";
import {
  currentAgent,
  FREE_LISTS,
  firstRecord,
  GOMAXPROCS,
  handledObjects,
  Segments,
  SMALLEST,
  sharedChan,
  shutdown,
} from "./library.ts";
import { Probe, setProbe } from "./probe.ts";

// The layout of a thread's free lists, as in src/workers/memory/heap.ts.
const [LISTS, LIST_WORDS] = [7, 48];
const CHANNEL_BYTES = 64;

/** The channels of all workers so far. The pool's timers refer to a worker for a few seconds after its end. */
const workerChannels = new Set<number>();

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

/** Collects garbage, and returns the bytes in use. `channels` are those of the workers that have ended since the last call. */
export async function bytesInUse(channels: readonly number[] = []): Promise<number> {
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
  const handled = new Set(handledObjects(words, thread.record).map(({ address }) => address));
  for (const channel of channels) workerChannels.add(channel);
  for (const channel of workerChannels) if (!handled.has(channel)) workerChannels.delete(channel);
  return bytes - CHANNEL_BYTES * workerChannels.size;
}

// When the growth of shared memory calls for a garbage collection.

import { expect, it, onTestFinished, vi } from "vitest";
import { chan } from "../../src/index.ts";
import { makeHeap, SharedHeap } from "../../src/workers/memory/heap.ts";
import { Pacer } from "../../src/workers/memory/pacer.ts";
import { collectGarbage } from "../../src/workers/platform/collector.ts";

const MIB = 2 ** 20;

/** Returns the uses, in MiB, at which a collection is due. */
function dueAt(capacity: number, uses: readonly number[]): number[] {
  const pacer = new Pacer(capacity * MIB);
  const due: number[] = [];
  for (const used of uses) {
    pacer.onDue = () => due.push(used);
    pacer.note(used * MIB);
  }
  return due;
}

const upTo = (end: number) => Array.from({ length: end + 1 }, (_, used) => used);

it("a program that stays below a quarter of the memory causes no collection", () => {
  expect(dueAt(1024, [...upTo(255), ...upTo(255)])).toEqual([]);
});

it("collections come closer together as the memory fills", () => {
  expect(dueAt(1024, upTo(800))).toEqual([256, 448, 592, 700, 781]);
  expect(dueAt(1024, upTo(1024)).at(-1)).toBeGreaterThan(1008);
});

it("growth counts from the lowest use since the last collection", () => {
  expect(dueAt(1024, [300, 400, 0, 255, 256])).toEqual([300, 256]);
});

it("a memory without a limit is collected at equal steps", () => {
  expect(dueAt(Number.POSITIVE_INFINITY, upTo(800))).toEqual([256, 512, 768]);
});

it("growth causes one collection, also if each thread sees only a part of it", () => {
  const memory = makeHeap(1024 * MIB);
  const due = [100, 100, 100, 1, 1, 100, 100].map((size) => {
    const newThread = new SharedHeap(memory);
    let count = 0;
    newThread.pacer.onDue = () => count++;
    newThread.allocate((size * MIB) / 4);
    return count;
  });
  expect(due).toEqual([0, 0, 1, 0, 0, 0, 1]);
});

it("full memory asks for a collection again after a test has removed its fake timers", () => {
  const pacer = new Pacer(MIB);
  pacer.onDue = vi.fn<() => void>();
  onTestFinished(() => void vi.useRealTimers());
  vi.useFakeTimers().advanceTimersByTime(3_600_000);
  pacer.noteFull();
  pacer.noteFull();
  vi.useRealTimers();
  pacer.noteFull();
  expect(pacer.onDue).toHaveBeenCalledTimes(2);
});

it("a collection on Node reserves at most 128 MiB, and keeps none of it", async () => {
  const buffers: ArrayBuffer[] = [];
  const reserved = () => buffers.reduce((sum, { byteLength }) => sum + byteLength, 0);
  let most = 0;
  class Counted extends ArrayBuffer {
    constructor(bytes: number) {
      super(bytes);
      if (bytes > MIB) buffers.push(this);
      most = Math.max(most, reserved());
    }
  }
  vi.stubGlobal("ArrayBuffer", Counted);
  onTestFinished(() => void vi.unstubAllGlobals());
  const collected = chan<void>();
  const registry = new FinalizationRegistry(() => collected.close());
  registry.register({}, null, collected);
  collectGarbage();
  await collected.recv();
  registry.unregister(collected); // keeps the registry alive until here
  expect([most, reserved()]).toEqual([128 * MIB, 0]);
});

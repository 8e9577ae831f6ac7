// The allocator of shared memory: blocks never overlap, freed memory serves any size, and a thread that dies at
// any step leaves the heap consistent.
// @module-tag slow-platform

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { TooManyThreadsError } from "../../src/workers/errors.ts";
import { enrol, makeHeap, SharedHeap } from "../../src/workers/memory/heap.ts";
import { Segments } from "../../src/workers/memory/segments.ts";
import { firstRecord, recordCount } from "../../src/workers/memory/thread-records.ts";

const MEMORY_BYTES = 1 << 20;
/** Less than the whole memory, which also holds the segment table, the thread records and the threads' stocks. */
const LARGE_WORDS = (MEMORY_BYTES / 4) * 0.6;

interface Block {
  readonly at: number;
  readonly words: number;
}

function overlaps(a: Block, b: Block): boolean {
  return a.at < b.at + b.words && b.at < a.at + a.words;
}

describe("a heap", () => {
  it("allocates blocks that do not overlap, and reclaims freed ones", async () => {
    const sizes = fc.oneof(fc.integer({ min: 1, max: 70 }), fc.integer({ min: 1, max: 20_000 }));
    const steps = fc.array(fc.record({ words: sizes, choice: fc.nat(), heap: fc.nat(1) }), {
      maxLength: 150,
    });
    await fc.assert(
      fc.property(steps, (operations) => {
        const memory = makeHeap(MEMORY_BYTES);
        const heaps = [new SharedHeap(memory), new SharedHeap(memory)] as const;
        const live: Block[] = [];
        for (const { words, choice, heap: index } of operations) {
          const heap = heaps[index] as SharedHeap;
          if (choice % 3 === 0 && live.length > 0) {
            const [block] = live.splice(choice % live.length, 1) as [Block];
            heap.free(block.at, block.words);
          } else {
            let at: number;
            try {
              at = heap.allocate(words);
            } catch {
              continue; // the heap is full
            }
            const block = { at, words };
            expect(at % 16).toBe(0);
            expect(live.find((other) => overlaps(block, other))).toBeUndefined();
            live.push(block);
          }
        }
        for (const { at, words } of live) heaps[0].free(at, words);
        // Only the threads' stocks remain, which hold a few blocks of each size.
        const segments = new Segments(heaps[0].words, firstRecord(heaps[0].words));
        for (const { count } of segments.usage()) expect(count).toBeLessThanOrEqual(2 * 32 + 2);
      }),
      { numRuns: 200 },
    );
  });

  it("reuses freed memory for blocks of another size", () => {
    const heap = new SharedHeap(makeHeap(MEMORY_BYTES));
    for (const words of [25, 75, 225, 500, 1250, 2250, 5000, 9000, 40_000]) {
      const taken: number[] = [];
      for (let left = LARGE_WORDS / 2; left >= words; left -= words) {
        taken.push(heap.allocate(words));
      }
      expect(new Set(taken).size).toBe(Math.floor(LARGE_WORDS / 2 / words));
      for (const at of taken) heap.free(at, words);
    }
  });

  it("lists the blocks in use when it is full", () => {
    const heap = new SharedHeap(makeHeap(MEMORY_BYTES));
    expect(() => {
      for (;;) heap.allocate(250);
    }).toThrow(/no room for 1000 more bytes; .* \(blocks in use: \d{3} of 1024 bytes/);
    expect(heap.allocateToWait(16)).toBeGreaterThan(0);
  });

  it("falls back to the smaller size if the platform refuses the requested one", () => {
    expect(makeHeap(2 ** 52, MEMORY_BYTES).byteLength).toBe(MEMORY_BYTES);
  });
});

it("a refused thread changes nothing, so that refusals cannot make the count of threads wrap", () => {
  const words = new Int32Array(makeHeap(MEMORY_BYTES));
  for (let n = 1; n <= recordCount(words); n++) expect(enrol(words)).toBe(n);
  const before = words.slice(0, 64);
  expect(() => enrol(words)).toThrow(TooManyThreadsError);
  expect(words.slice(0, 64)).toEqual(before);
});

describe("a thread that dies at any step while it holds the heap's lock", () => {
  /** Returns segments that throw after `writes` writes. */
  function failingAfter(writes: number, words: Int32Array): Segments {
    let left = writes;
    const counted = new Proxy(words, {
      get: (_, key) => {
        const value = Reflect.get(words, key, words) as unknown;
        return typeof value === "function" ? value.bind(words) : value;
      },
      set: (_, key, value: number) => {
        if (left-- === 0) throw new Error("died");
        words[Number(key)] = value;
        return true;
      },
    });
    return new Segments(counted, words.length);
  }

  const operations: Readonly<Record<string, (segments: Segments, blocks: number[]) => void>> = {
    "taking a block": (segments) => segments.takeBlock(6, segments.end),
    "taking a block of a new size": (segments) => segments.takeBlock(9, segments.end),
    "taking a run of segments": (segments) => segments.takeRun(5 * SEGMENT_WORDS, segments.end),
    "freeing a block": (segments, [, block = 0]) => segments.giveBack(block),
    "freeing the last block of a segment": (segments, [, , last = 0]) => segments.giveBack(last),
    "freeing a run of segments": (segments, [run = 0]) => segments.giveBackRun(run),
  };
  const SEGMENT_WORDS = 1 << 11;

  it.each(Object.entries(operations))("leaves the heap consistent: %s", (_name, operate) => {
    let died = true;
    for (let writes = 0; died; writes++) {
      const words = new Int32Array(1 << 16);
      const segments = new Segments(words, words.length);
      const run = segments.takeRun(3 * SEGMENT_WORDS, segments.end);
      const block = segments.takeBlock(6, segments.end);
      const neighbour = segments.takeBlock(6, segments.end);
      const last = segments.takeBlock(5, segments.end);
      try {
        operate(failingAfter(writes, words), [run, block, last]);
        died = false;
      } catch (error) {
        expect(String(error)).toContain("died");
      }
      segments.repair();
      // The neighbour stays allocated, and at most the block or run of the interrupted operation is lost.
      for (let at = 0; ;) {
        at = segments.takeBlock(6, segments.end);
        if (at === 0) break;
        expect(at).not.toBe(neighbour);
      }
      const inUse = segments.usage().find(({ size }) => size === 1 << 6);
      expect(inUse?.count).toBeGreaterThan(
        ((words.length / SEGMENT_WORDS - 12) * SEGMENT_WORDS) >> 6,
      );
    }
  });
});

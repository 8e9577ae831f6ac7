/**
 * The memory that all threads of a process share: one SharedArrayBuffer. An address is the index of a 32-bit
 * word and means the same on every thread.
 *
 * This file is its allocator. Taking a global lock for every message would be slow, so each thread keeps a *free
 * list* for each size of small block, and refills or empties it in batches.
 *
 * Invariants:
 * - Address 0 means "none". Every block begins at a multiple of 16 words, a cache line, so two threads'
 *   blocks never share one.
 * - The size never changes, so one view reaches every address for good. The platform assigns pages when they
 *   are first written, so unused memory costs only address space.
 * - A free block is either in the free list of a thread or free in its segment (segments.ts), which is protected by
 *   LOCK. Free lists are consistent after every write. If a thread dies, its free lists are returned, and at most the
 *   one block that it was moving is lost.
 * - `publish` stores a string for all threads to read. Its block is never freed, so it is only for a few small
 *   strings.
 * - The last two segments are reserves: one for waits, and one for notices. So a thread can still wait when
 *   memory is full, and learns of a death however many goroutines wait.
 */

import { markTemporary, SharedMemoryError, TooManyThreadsError } from "../errors.ts";
import type { RecordAddress } from "./addresses.ts";
import { LOCK_SPINS, lockOrTakeOver, unlock } from "./futex.ts";
import { handledObjects, KIND } from "./object-head.ts";
import { Pacer } from "./pacer.ts";
import { classOf, RESERVES, Segments, SMALLEST } from "./segments.ts";
import {
  countThread,
  FREE_LISTS,
  firstRecord,
  livingThreads,
  recordCount,
  recordOf,
} from "./thread-records.ts";

const LOCK = 1;
/** The word that the pacers of all threads share. Words 3 to 6 belong to thread-records.ts and segments.ts. */
const PACER = 7;

/** The class of the largest blocks that are kept in free lists. */
const LARGEST_KEPT = 10;
/** The number of blocks in a full free list; fewer for blocks above 1 KiB. Half of a list is moved at a time. */
const FREE_LIST_BLOCKS = 32;
const LARGE_FREE_LIST_BLOCKS = 8;
const LARGEST_IN_LONG_FREE_LIST = 8;
/** The size of a free list, which holds a count and the addresses of its blocks, rounded up to whole cache lines. */
const FREE_LIST_WORDS = 48;
const FREE_LISTS_WORDS = (LARGEST_KEPT - SMALLEST + 1) * FREE_LIST_WORDS;

/** The sizes in bytes to try for the shared memory of a process, until the platform grants one. */
const HEAP_BYTES: readonly number[] = [2 ** 30, 2 ** 28, 2 ** 26];

/**
 * Reserves shared memory. Tries `sizes`, in bytes, in order.
 *
 * @throws {RangeError} if the platform grants none of them.
 */
export function makeHeap(...sizes: readonly number[]): SharedArrayBuffer {
  const [bytes = 0, ...smaller] = sizes.length === 0 ? HEAP_BYTES : sizes;
  try {
    return new SharedArrayBuffer(bytes);
  } catch (error) {
    if (smaller.length === 0) throw error;
    return makeHeap(...smaller);
  }
}

/**
 * Assigns a number, from 1, to a thread that is going to join.
 *
 * @throws {TooManyThreadsError} if there are no thread records left.
 */
export function enrol(words: Int32Array): number {
  const number = countThread(words);
  if (number === 0) throw new TooManyThreadsError(recordCount(words));
  return number;
}

/** The size of the allocation that failed with each error. */
const refusedWords = new WeakMap<SharedMemoryError, number>();

/** One thread's access to shared memory. */
export class SharedHeap {
  readonly words: Int32Array;
  readonly bytes: Uint8Array;
  /** The number of this thread, from 1. */
  readonly threadNumber: number;
  /** Follows the use of the memory, as this thread's allocations see it. */
  readonly pacer: Pacer;
  readonly #segments: Segments;
  readonly #largestKept: number;
  // The address of this thread's free lists, which are ordered by the class of their blocks.
  readonly #freeLists: number;

  /**
   * Joins this thread to the memory. Called once per thread.
   *
   * @param threadNumber the number that was assigned to this thread by the one that started it. Without it, a new
   *   number is assigned.
   * @throws {TooManyThreadsError} if there is no number left.
   */
  constructor(buffer: SharedArrayBuffer, threadNumber?: number) {
    this.words = new Int32Array(buffer);
    this.bytes = new Uint8Array(buffer);
    this.threadNumber = threadNumber ?? enrol(this.words);
    this.#segments = new Segments(this.words, firstRecord(this.words));
    this.pacer = new Pacer(this.#segments.capacity * 4, this.words.subarray(PACER, PACER + 1));
    this.#largestKept = Math.min(LARGEST_KEPT, this.#segments.largest);
    this.#freeLists = this.#takeOrThrow(FREE_LISTS_WORDS, this.#segments.end - 1);
    this.words.fill(0, this.#freeLists, this.#freeLists + FREE_LISTS_WORDS);
    this.words[recordOf(this.words, this.threadNumber) + FREE_LISTS] = this.#freeLists;
  }

  /**
   * Allocates a block of at least `words` words and returns its address. Its contents are undefined.
   *
   * @throws {SharedMemoryError} if shared memory is full.
   */
  allocate(words: number): number {
    const at = this.tryAllocate(words);
    if (at === 0) throw this.fullError(words);
    return at;
  }

  /** Like `allocate`, with all words set to 0. */
  allocateZeroed(words: number): number {
    const at = this.allocate(words);
    this.words.fill(0, at, at + words);
    return at;
  }

  /** Like `allocate`, with access to the reserve for waits. */
  allocateToWait(words: number): number {
    return this.tryAllocate(words) || this.#takeOrThrow(words, this.#segments.end - 1);
  }

  /** Like `allocate`, with access to both reserves. */
  allocateNotice(words: number): number {
    return this.#takeOrThrow(words, this.#segments.end);
  }

  /** Frees a waiter or a notice of any thread. It may be from a reserve, so it does not go into a free list. */
  freeToSegment(at: number): void {
    this.#lock();
    this.#segments.giveBack(at);
    unlock(this.words, LOCK);
  }

  /** Frees the block at `at`, which any thread has allocated with the same `words`. */
  free(at: number, words: number): void {
    const size = classOf(words);
    if (size > this.#largestKept) {
      this.#lock();
      if (size > this.#segments.largest) this.#segments.giveBackRun(at);
      else this.#segments.giveBack(at);
      unlock(this.words, LOCK);
      return;
    }
    const freeList = this.#freeListOf(size);
    const count = (this.words[freeList] as number) + 1;
    this.words[freeList + count] = at;
    this.words[freeList] = count;
    if (count >= maxInFreeList(size)) this.#giveBack(freeList, count >> 1);
  }

  /** Frees the blocks in the free lists of a dead thread, whose record is at `record`. */
  reclaim(record: RecordAddress): void {
    const { words } = this;
    const freeLists = words[record + FREE_LISTS] as number;
    if (freeLists === 0) return;
    words[record + FREE_LISTS] = 0;
    for (
      let freeList = freeLists;
      freeList < freeLists + FREE_LISTS_WORDS;
      freeList += FREE_LIST_WORDS
    ) {
      this.#giveBack(freeList, words[freeList] as number);
    }
    this.free(freeLists, FREE_LISTS_WORDS);
  }

  #freeListOf(size: number): number {
    return this.#freeLists + (size - SMALLEST) * FREE_LIST_WORDS;
  }

  #lock(): void {
    if (lockOrTakeOver(this.words, LOCK, this.threadNumber, LOCK_SPINS)) this.#segments.repair();
  }

  /** Like `allocate`, but returns 0 if shared memory is full. */
  tryAllocate(words: number): number {
    const size = classOf(words);
    if (size > this.#largestKept) {
      const at = this.#take(words, this.#segments.end - RESERVES);
      this.#pace(at !== 0);
      return at;
    }
    const freeList = this.#freeListOf(size);
    if (this.words[freeList] === 0) this.#refill(size, freeList);
    const count = this.words[freeList] as number;
    if (count === 0) return 0;
    this.words[freeList] = count - 1;
    return this.words[freeList + count] as number;
  }

  #takeOrThrow(words: number, end: number): number {
    const at = this.#take(words, end);
    if (at === 0) throw this.fullError(words);
    return at;
  }

  /** The size in words of the largest block that could be allocated if no other were in use. */
  get largest(): number {
    return this.#segments.capacity;
  }

  // Allocates a block directly from a segment below `end`. Returns 0 if there is no room.
  #take(words: number, end: number): number {
    const size = classOf(words);
    this.#lock();
    const at =
      size > this.#segments.largest
        ? this.#segments.takeRun(words, end)
        : this.#segments.takeBlock(size, end);
    unlock(this.words, LOCK);
    return at;
  }

  #refill(size: number, freeList: number): void {
    const { words } = this;
    this.#lock();
    for (let count = 1; count <= maxInFreeList(size) >> 1; count++) {
      const at = this.#segments.takeBlock(size, this.#segments.end - RESERVES);
      if (at === 0) break;
      words[freeList + count] = at;
      words[freeList] = count;
    }
    unlock(words, LOCK);
    this.#pace(words[freeList] !== 0);
  }

  #pace(hadRoom: boolean): void {
    if (hadRoom) this.pacer.note(this.#segments.usedBytes);
    else this.pacer.noteFull();
  }

  #giveBack(freeList: number, amount: number): void {
    const { words } = this;
    this.#lock();
    for (let left = amount; left > 0; left--) {
      const count = words[freeList] as number;
      words[freeList] = count - 1; // first: a block in a free list counts as in use
      this.#segments.giveBack(words[freeList + count] as number);
    }
    unlock(words, LOCK);
  }

  /** Returns the error for an allocation that has failed. */
  fullError(words: number): SharedMemoryError {
    const use = describeUse(this.words, this.#segments.usage());
    const error = new SharedMemoryError(words * 4, this.bytes.length, use);
    refusedWords.set(error, words);
    return words <= this.largest ? markTemporary(error) : error;
  }

  /** Reports whether the allocation that failed with `error`, a result of `fullError`, would succeed now. */
  hasRoomAfter(error: SharedMemoryError): boolean {
    const words = refusedWords.get(error) as number;
    const at = this.tryAllocate(words);
    if (at !== 0) this.free(at, words);
    return at !== 0;
  }
}

function maxInFreeList(size: number): number {
  return size <= LARGEST_IN_LONG_FREE_LIST ? FREE_LIST_BLOCKS : LARGE_FREE_LIST_BLOCKS;
}

// ------------------------------------------------------------------------------- what fills memory

/** The maximum number of entries in each list of a message. */
const MAX_LISTED = 3;

const names: ReadonlyMap<number, string> = new Map(
  Object.entries(KIND).map(([name, kind]) => [kind, name]),
);

/**
 * Describes the memory in use: the sizes of blocks that take up most, and how many objects each thread has
 * handles of. (Other threads go on meanwhile, so the numbers are approximate.)
 *
 * @param blocks the number of blocks in use by size in words, the largest share first.
 */
function describeUse(
  words: Int32Array,
  blocks: readonly { readonly size: number; readonly count: number }[],
): string {
  const listed = blocks
    .slice(0, MAX_LISTED)
    .map(({ size, count }) => `${count} of ${size * 4} bytes`)
    .join(", ");
  const threads: string[] = [];
  for (const number of livingThreads(words)) {
    const handles = describeHandles(words, recordOf(words, number));
    if (handles !== "") threads.push(`thread ${number} refers to ${handles}`);
  }
  return [`blocks in use: ${listed}`, ...threads.slice(0, MAX_LISTED)].join("; ");
}

function describeHandles(words: Int32Array, record: RecordAddress): string {
  const counts = new Map<string, number>();
  for (const { kind } of handledObjects(words, record)) {
    const name = names.get(kind);
    if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  const most = [...counts].sort(([, a], [, b]) => b - a).slice(0, MAX_LISTED);
  return most.map(([name, count]) => `${count} of kind ${name}`).join(", ");
}

/**
 * Publishes `text` and returns its address.
 *
 * @throws {SharedMemoryError} if shared memory is full.
 */
export function publish(heap: SharedHeap, text: string): number {
  const bytes = new TextEncoder().encode(text);
  const address = heap.allocate(1 + ((bytes.length + 3) >> 2));
  heap.words[address] = bytes.length;
  heap.bytes.set(bytes, (address + 1) * 4);
  return address;
}

/** Returns the string published at `address`. */
export function published(heap: SharedHeap, address: number): string {
  const start = (address + 1) * 4;
  // TextDecoder does not accept shared memory, so decode a copy.
  return new TextDecoder().decode(heap.bytes.slice(start, start + (heap.words[address] as number)));
}

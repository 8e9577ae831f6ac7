/**
 * The lower layer of the allocator (heap.ts), which records which parts of shared memory are in use.
 *
 * Memory is divided into *segments* of equal size. A segment is free, or contains blocks of one size, or is part of a
 * *run*: consecutive segments that form one large block. The size of a block within a segment is a power of two, and
 * its *class* is the log2 of that size in words.
 *
 * Invariants:
 * - All methods are called under the lock of the heap. The getters need no lock.
 * - When the last block of a segment is freed, the segment can be used for any size again. The lowest free
 *   place is always taken first, so that high segments become free and pages that were written once are
 *   reused.
 * - Each segment has a bitmap of its blocks, 1 for a block in use. The bitmap of a free segment is all 0. The
 *   blocks themselves are never touched here, since they may be in the cache of another core.
 * - The bitmaps, the class of each segment and the length of each run are authoritative; counts and lower
 *   bounds are derived from them. So a thread may die after any step, and `repair` restores the rest.
 */

/** All segments below this one are in use. */
const FIRST_FREE = 4;
/** No segment from this one on has ever been used. */
const TOP = 5;
/** The number of segments in use. */
const IN_USE = 6;
/** Per size class: no segment below this one has a free block of that size. */
const FIRST_WITH_ROOM = 16;
/** The start of the table, which has one entry per segment. */
const TABLE = 64;

/** The words of an entry. CLASS is FREE, RUN, IN_RUN, or the class of the segment's blocks. */
const CLASS = 0;
/** The number of blocks in use. For a run, the number of its segments. */
const COUNT = 1;
/** All words of the bitmap below this one are full. */
const FIRST_WORD = 2;
const ENTRY_WORDS = 4;

const FREE = 0;
/** The first segment of a run. The others are IN_RUN. */
const RUN = -1;
const IN_RUN = -2;

/** The class of the smallest blocks. They fill a cache line, so two threads' blocks never share one. */
export const SMALLEST = 4;
/**
 * log2 of the size of a segment in words, which is 256 KiB. Smaller in a small memory, which has about 32
 * segments.
 */
const SEGMENT_SHIFT = 16;
const SEGMENTS_SHIFT = 5;

/** The number of segments at the end that ordinary allocations do not use; see heap.ts. */
export const RESERVES = 2;

/** Returns the class of the smallest blocks that hold `words` words. */
export function classOf(words: number): number {
  return words <= 1 << SMALLEST ? SMALLEST : 32 - Math.clz32(words - 1);
}

export class Segments {
  /** The class of the largest blocks that share a segment. */
  readonly largest: number;
  /** The end of the segments. */
  readonly end: number;
  readonly #words: Int32Array;
  readonly #shift: number;
  readonly #first: number;
  readonly #bitmapShift: number;
  readonly #bitmaps: number;

  /** @param endOfHeap the end of the segments in `words`. */
  constructor(words: Int32Array, endOfHeap: number) {
    this.#words = words;
    this.#shift = Math.min(SEGMENT_SHIFT, 31 - Math.clz32(words.length) - SEGMENTS_SHIFT);
    this.largest = this.#shift - 1;
    this.end = endOfHeap >> this.#shift;
    this.#bitmapShift = Math.max(0, this.#shift - SMALLEST - 5);
    this.#bitmaps = TABLE + this.end * ENTRY_WORDS;
    this.#first = ((this.#bitmaps + (this.end << this.#bitmapShift) - 1) >> this.#shift) + 1;
  }

  /** The size in words of all segments except the reserves. */
  get capacity(): number {
    return (this.end - RESERVES - this.#first) << this.#shift;
  }

  /** The size in bytes of the segments in use. */
  get usedBytes(): number {
    return (this.#words[IN_USE] as number) * (4 << this.#shift);
  }

  /**
   * Allocates a block of class `size` in a segment below `end`. Returns its address, or 0 if there is no
   * room.
   */
  takeBlock(size: number, end: number): number {
    const words = this.#words;
    const segment = this.#withRoom(size, end) || this.#newSegment(size, end);
    if (segment === 0) return 0;
    const entry = TABLE + segment * ENTRY_WORDS;
    const bitmap = this.#bitmaps + (segment << this.#bitmapShift);
    let word = words[entry + FIRST_WORD] as number;
    while (words[bitmap + word] === -1) word++;
    const used = words[bitmap + word] as number;
    const lowestFree = ~used & (used + 1);
    words[bitmap + word] = used | lowestFree;
    words[entry + COUNT] = (words[entry + COUNT] as number) + 1;
    words[entry + FIRST_WORD] = word;
    const block = word * 32 + 31 - Math.clz32(lowestFree);
    return (segment << this.#shift) + (block << size);
  }

  /** Frees the block at `at`. */
  giveBack(at: number): void {
    const words = this.#words;
    const segment = at >> this.#shift;
    const entry = TABLE + segment * ENTRY_WORDS;
    const size = words[entry + CLASS] as number;
    const block = (at & ((1 << this.#shift) - 1)) >> size;
    const word = block >> 5;
    const place = this.#bitmaps + (segment << this.#bitmapShift) + word;
    words[place] = (words[place] as number) & ~(1 << (block & 31));
    const count = (words[entry + COUNT] as number) - 1;
    words[entry + COUNT] = count;
    if (count === 0) {
      this.#free(segment, 1);
      return;
    }
    this.#lower(entry + FIRST_WORD, word);
    this.#lower(FIRST_WITH_ROOM + size, segment);
  }

  /**
   * Allocates a run of segments below `end` that holds `size` words. Returns its address, or 0 if there is no
   * room.
   */
  takeRun(size: number, end: number): number {
    const words = this.#words;
    const length = (size + (1 << this.#shift) - 1) >>> this.#shift;
    const first = this.#findFree(length, end);
    if (first === 0) return 0;
    for (let segment = first + length - 1; segment > first; segment--) {
      words[TABLE + segment * ENTRY_WORDS + CLASS] = IN_RUN;
    }
    const entry = TABLE + first * ENTRY_WORDS;
    words[entry + COUNT] = length;
    words[entry + CLASS] = RUN;
    return first << this.#shift;
  }

  /** Frees the run at `at`. */
  giveBackRun(at: number): void {
    const words = this.#words;
    const first = at >> this.#shift;
    const entry = TABLE + first * ENTRY_WORDS;
    const length = words[entry + COUNT] as number;
    words[entry + CLASS] = IN_RUN; // without a RUN before it, `repair` frees it
    this.#free(first, length);
  }

  #free(first: number, length: number): void {
    for (let segment = first; segment < first + length; segment++) {
      this.#words[TABLE + segment * ENTRY_WORDS + CLASS] = FREE;
    }
    this.#lower(FIRST_FREE, first);
    this.#words[IN_USE] = (this.#words[IN_USE] as number) - length;
  }

  #lower(bound: number, to: number): void {
    if ((this.#words[bound] as number) > to) this.#words[bound] = to;
  }

  // Returns the first segment below `end` that has a free block of class `size`, or 0.
  #withRoom(size: number, end: number): number {
    const words = this.#words;
    const capacity = 1 << (this.#shift - size);
    const top = Math.min(end, words[TOP] as number);
    const from = Math.max(this.#first, words[FIRST_WITH_ROOM + size] as number);
    for (let segment = from; segment < top; segment++) {
      const entry = TABLE + segment * ENTRY_WORDS;
      if (words[entry + CLASS] !== size || words[entry + COUNT] === capacity) continue;
      words[FIRST_WITH_ROOM + size] = segment;
      return segment;
    }
    words[FIRST_WITH_ROOM + size] = Math.max(from, top);
    return 0;
  }

  #newSegment(size: number, end: number): number {
    const words = this.#words;
    const segment = this.#findFree(1, end);
    if (segment === 0) return 0;
    const entry = TABLE + segment * ENTRY_WORDS;
    words[entry + COUNT] = 0;
    words[entry + FIRST_WORD] = 0;
    words[entry + CLASS] = size;
    this.#lower(FIRST_WITH_ROOM + size, segment);
    return segment;
  }

  // Finds `length` consecutive free segments below `end` and returns the first, or 0. The caller must then
  // use them.
  #findFree(length: number, end: number): number {
    const words = this.#words;
    let free = 0;
    let lowestFree = end;
    const from = Math.max(this.#first, words[FIRST_FREE] as number);
    for (let segment = from; segment < end; segment++) {
      free = words[TABLE + segment * ENTRY_WORDS + CLASS] === FREE ? free + 1 : 0;
      if (free === 1) lowestFree = Math.min(lowestFree, segment);
      if (free < length) continue;
      const first = segment - length + 1;
      words[FIRST_FREE] = first === lowestFree ? segment + 1 : lowestFree;
      words[TOP] = Math.max(words[TOP] as number, segment + 1);
      words[IN_USE] = (words[IN_USE] as number) + length;
      return first;
    }
    return 0;
  }

  /** Restores the table after a thread has died while it held the lock. */
  repair(): void {
    const words = this.#words;
    words[FIRST_FREE] = 0;
    words[TOP] = this.end;
    words.fill(0, FIRST_WITH_ROOM, FIRST_WITH_ROOM + this.#shift);
    let endOfRun = 0;
    let inUse = 0;
    for (let segment = this.#first; segment < this.end; segment++) {
      const entry = TABLE + segment * ENTRY_WORDS;
      const kind = words[entry + CLASS] as number;
      if (kind === RUN) endOfRun = segment + (words[entry + COUNT] as number);
      else if (kind === IN_RUN && segment >= endOfRun) words[entry + CLASS] = FREE;
      else if (kind > FREE) this.#recount(segment, entry);
      if (words[entry + CLASS] !== FREE) inUse++;
    }
    words[IN_USE] = inUse;
  }

  #recount(segment: number, entry: number): void {
    const words = this.#words;
    const bitmap = this.#bitmaps + (segment << this.#bitmapShift);
    let count = 0;
    for (let word = 0; word < 1 << this.#bitmapShift; word++) {
      for (let bits = words[bitmap + word] as number; bits !== 0; bits &= bits - 1) count++;
    }
    words[entry + COUNT] = count;
    words[entry + FIRST_WORD] = 0;
    if (count === 0) words[entry + CLASS] = FREE;
  }

  /** Returns the number of blocks in use by size in words, the largest share of memory first. */
  usage(): { readonly size: number; readonly count: number }[] {
    const counts = new Map<number, number>();
    for (let segment = this.#first; segment < this.end; segment++) {
      const entry = TABLE + segment * ENTRY_WORDS;
      const kind = this.#words[entry + CLASS] as number;
      const count = this.#words[entry + COUNT] as number;
      const [size, more] = kind === RUN ? [count << this.#shift, 1] : [1 << kind, count];
      if (kind === RUN || kind > FREE) counts.set(size, (counts.get(size) ?? 0) + more);
    }
    const usage = [...counts].map(([size, count]) => ({ size, count }));
    return usage.sort((a, b) => b.size * b.count - a.size * a.count);
  }
}

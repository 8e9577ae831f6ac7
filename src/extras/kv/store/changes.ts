/**
 * Distributes the changes of a store to its watches, each of which has a feed (change-feed.ts). It also keeps a history
 * of recent changes, so that a watch can start from an earlier version or catch up after falling behind.
 *
 * Invariants:
 * - A feed returns each change of its keys after its first version once and in order, or fails. This also
 *   holds if the store applies its log again after a restart.
 * - The history is part of every snapshot, so it survives a restart and reaches nodes that receive a snapshot.
 * - A change costs nothing for the feeds of other keys.
 */

import { WorkSlice } from "../../../raft/storage/work-slice.ts";
import { HistoryGoneError } from "../errors.ts";
import { type Change, ChangeFeed, changeBytes, type Keys } from "./change-feed.ts";

export interface ChangesLimits extends HistoryLimits {
  /** The maximum number of changes queued in a feed. */
  readonly maxQueued: number;
}

type FeedsByName = Map<string, Set<ChangeFeed>>;

/**
 * The number of changes that all feeds together may queue beyond their limits during a batch (see
 * BATCH_MS in change-feed.ts).
 */
const MAX_BATCH_REFERENCES = 1 << 22;

export class Changes {
  readonly #maxQueued: number;
  readonly #history: History;
  readonly #feeds: Set<ChangeFeed> = new Set();
  readonly #byKey: FeedsByName = new Map();
  /** The feeds of prefixes, first by the length of the prefix. */
  readonly #byPrefix: Map<number, FeedsByName> = new Map();

  constructor(limits: ChangesLimits) {
    this.#maxQueued = limits.maxQueued;
    this.#history = new History(limits);
  }

  /** Records a change and passes it on to the feeds. */
  add(change: Change): void {
    this.#history.add(change);
    if (this.#feeds.size === 0) return;
    const { key } = change;
    // A batch may exceed only the default limits of a queue, not one that the user has set.
    const maxBatch = Number.isFinite(this.#maxQueued) ? 0 : MAX_BATCH_REFERENCES / this.#feeds.size;
    for (const feed of this.#byKey.get(key) ?? []) feed.push(change, maxBatch);
    for (const [length, feeds] of this.#byPrefix)
      for (const feed of feeds.get(key.slice(0, length)) ?? []) feed.push(change, maxBatch);
  }

  image(): HistoryImage {
    return this.#history.image();
  }

  /**
   * Replaces the history by that of a snapshot. Feeds catch up with it, or fail if it does not reach back far enough.
   * Yields to the event loop now and then.
   *
   * @param published the version up to which feeds have been offered all changes of their keys.
   */
  async restore(image: HistoryImage, published: number): Promise<void> {
    this.#history.restore(image);
    const slice = new WorkSlice();
    for (const feed of this.#feeds) {
      feed.catchUp(published);
      if (slice.isOver) await slice.next();
    }
  }

  /**
   * Returns a feed of the changes after a version. Throws HistoryGoneError if some of them are no longer
   * kept.
   */
  follow(keys: Keys, after: number): ChangeFeed {
    if (after < this.#history.after) throw new HistoryGoneError(after);
    const name = "key" in keys ? keys.key : keys.prefix;
    const feeds: FeedsByName =
      "key" in keys ? this.#byKey : (this.#byPrefix.get(name.length) ?? new Map());
    const same = feeds.get(name) ?? new Set();
    const remove = () => {
      this.#feeds.delete(feed);
      same.delete(feed);
      if (same.size === 0) feeds.delete(name);
      if (feeds.size === 0 && feeds !== this.#byKey) this.#byPrefix.delete(name.length);
    };
    const feed: ChangeFeed = new ChangeFeed(
      { ...keys },
      after,
      this.#maxQueued,
      remove,
      this.#history,
    );
    this.#feeds.add(feed);
    feeds.set(name, same.add(feed));
    if (feeds !== this.#byKey) this.#byPrefix.set(name.length, feeds);
    feed.catchUp(after);
    return feed;
  }

  /** The number of open feeds. */
  get feeds(): number {
    return this.#feeds.size;
  }
}

// --------------------------------------------------------------------------------------- the history
//
// The recent changes of a store, which watches start from and catch up with.
//
// They are kept in blocks, in the order of their versions. The first search of a full block sorts a copy of it by key.
// So adding a change updates no index, and a search compares a few keys in each block instead of all.
//
// Invariant: every change after the version `after` is kept. Older ones are dropped to stay within the limits.

export interface HistoryLimits {
  /** The maximum number of changes. */
  readonly maxKept: number;
  /** Their maximum size, in bytes. */
  readonly maxKeptBytes: number;
}

/** All changes after the version `after`. */
export interface HistoryImage {
  readonly after: number;
  readonly changes: readonly Change[];
}

const BLOCK_LENGTH = 1_024;

class Block {
  /** Those before `dropped` are undefined. */
  readonly changes: (Change | undefined)[] = [];
  dropped = 0;
  #byKey: readonly Change[] | null = null;

  get lastVersion(): number {
    return (this.changes.at(-1) as Change).version;
  }

  dropOldest(): Change {
    const oldest = this.changes[this.dropped] as Change;
    this.changes[this.dropped++] = undefined;
    this.#byKey = null;
    return oldest;
  }

  /** Returns the changes of the keys after a version, in the order of their versions. */
  find(keys: Keys, after: number): Change[] {
    const changes = this.changes as readonly Change[];
    const start = "key" in keys ? keys.key : keys.prefix;
    const matches = ({ key }: Change) => ("key" in keys ? key === start : key.startsWith(start));
    const first = firstWhere(changes, this.dropped, ({ version }) => version > after);
    if (first > 0 || changes.length < BLOCK_LENGTH) return changes.slice(first).filter(matches);
    this.#byKey ??= changes.toSorted((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
    const from = firstWhere(this.#byKey, 0, ({ key }) => key >= start);
    const end = firstWhere(this.#byKey, from, (change) => !matches(change));
    if (end - from > BLOCK_LENGTH / 16) return changes.filter(matches);
    return this.#byKey.slice(from, end).sort((a, b) => a.version - b.version);
  }
}

/** Returns the first position from `low` on at which `holds` is true. It must be true at all later ones too. */
function firstWhere(
  changes: readonly Change[],
  low: number,
  holds: (change: Change) => boolean,
): number {
  let [from, to] = [low, changes.length];
  while (from < to) {
    const middle = (from + to) >>> 1;
    if (holds(changes[middle] as Change)) to = middle;
    else from = middle + 1;
  }
  return from;
}

export class History {
  readonly #limits: HistoryLimits;
  /** The kept changes in blocks. No block is empty, and only the last one has room. */
  #blocks: Block[] = [];
  #length = 0;
  #bytes = 0;
  #after = 0;

  constructor(limits: HistoryLimits) {
    this.#limits = limits;
  }

  /** All changes after this version are kept. */
  get after(): number {
    return this.#after;
  }

  add(change: Change): void {
    this.#append(change);
    const { maxKept, maxKeptBytes } = this.#limits;
    while (this.#length > maxKept || this.#bytes > maxKeptBytes) {
      const first = this.#blocks[0] as Block;
      const oldest = first.dropOldest();
      if (first.dropped === first.changes.length) this.#blocks.shift();
      this.#length--;
      this.#bytes -= changeBytes(oldest);
      this.#after = oldest.version;
    }
  }

  #append(change: Change): void {
    if ((this.#blocks.at(-1)?.changes.length ?? BLOCK_LENGTH) === BLOCK_LENGTH)
      this.#blocks.push(new Block());
    (this.#blocks.at(-1) as Block).changes.push(change);
    this.#length++;
    this.#bytes += changeBytes(change);
  }

  /**
   * Returns the next changes of the keys after a version, and whether the history may have more. Returns null if some
   * have been dropped.
   */
  page(keys: Keys, after: number): { changes: Change[]; hasMore: boolean } | null {
    if (after < this.#after) return null;
    const changes: Change[] = [];
    for (const block of this.#blocks) {
      if (block.lastVersion <= after) continue;
      if (changes.length >= BLOCK_LENGTH / 4) return { changes, hasMore: true };
      for (const change of block.find(keys, after)) changes.push(change);
    }
    return { changes, hasMore: false };
  }

  image(): HistoryImage {
    const changes = this.#blocks.flatMap((block) => block.changes.slice(block.dropped) as Change[]);
    return { after: this.#after, changes };
  }

  restore({ after, changes }: HistoryImage): void {
    [this.#blocks, this.#length, this.#bytes, this.#after] = [[], 0, 0, after];
    for (const change of changes) this.#append(change);
  }
}

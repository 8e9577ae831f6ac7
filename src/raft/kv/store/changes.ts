/**
 * The recent changes of a key-value store, and the feeds that watches read them from.
 *
 * Invariants:
 * - A feed returns each change of its keys after its first version once and in order, or fails. This also
 *   holds if the store applies its log again after a restart.
 * - The most recent changes are kept for new feeds, up to a maximum number and size. They are part of every
 *   snapshot, so they survive a restart and reach nodes that receive a snapshot.
 */

import { Fifo } from "../../../runtime/fifo.ts";
import { WorkTurn } from "../../storage/work-turn.ts";
import { HistoryGoneError } from "../errors.ts";
import { type Change, ChangeFeed, changeBytes, type Keys } from "./change-feed.ts";

export interface ChangesLimits {
  /** The maximum number of changes that are kept for new feeds. */
  readonly maxKept: number;
  /** Their maximum size, in bytes. */
  readonly maxKeptBytes: number;
  /** The maximum number of changes queued in a feed. */
  readonly maxQueued: number;
}

/** All changes after the version `after`. */
export interface ChangesImage {
  readonly after: number;
  readonly changes: readonly Change[];
}

export class Changes {
  readonly #limits: ChangesLimits;
  readonly #kept: Fifo<Change> = new Fifo();
  /** The size of `#kept`. */
  #bytes = 0;
  /** All changes after this version are kept. */
  #after = 0;
  readonly #feeds: Set<ChangeFeed> = new Set();
  /** Feeds of one key, by that key. */
  readonly #byKey: Map<string, Set<ChangeFeed>> = new Map();
  readonly #byPrefix: Map<ChangeFeed, string> = new Map();

  constructor(limits: ChangesLimits) {
    this.#limits = limits;
  }

  /** Records a change and passes it on to the feeds. */
  add(change: Change): void {
    this.#kept.push(change);
    this.#bytes += changeBytes(change);
    const { maxKept, maxKeptBytes } = this.#limits;
    while (this.#kept.length > maxKept || this.#bytes > maxKeptBytes) {
      const oldest = this.#kept.shift() as Change;
      this.#after = oldest.version;
      this.#bytes -= changeBytes(oldest);
    }
    this.#publish(change);
  }

  #publish(change: Change): void {
    for (const feed of this.#byKey.get(change.key) ?? []) feed.push(change);
    for (const [feed, prefix] of this.#byPrefix)
      if (change.key.startsWith(prefix)) feed.push(change);
  }

  image(): ChangesImage {
    return { after: this.#after, changes: this.#kept.toArray() };
  }

  /**
   * Replaces the recent changes by those of a snapshot. Feeds receive the changes that they have missed, or
   * fail if the image does not reach back far enough. Yields to the event loop now and then.
   *
   * @param published the version up to which feeds have received all changes of their keys.
   */
  async restore({ after, changes }: ChangesImage, published: number): Promise<void> {
    this.#kept.clear();
    for (const change of changes) this.#kept.push(change);
    this.#bytes = changes.reduce((sum, change) => sum + changeBytes(change), 0);
    this.#after = after;
    for (const feed of this.#feeds) {
      const version = Math.max(feed.version, published);
      if (version < after) feed.fail(new HistoryGoneError(version));
    }
    const turn = new WorkTurn();
    for (const change of changes) {
      if (this.#feeds.size === 0) return;
      this.#publish(change);
      if (turn.isOver) await turn.next();
    }
  }

  /**
   * Returns a feed of the changes after a version. Throws HistoryGoneError if some of them are no longer
   * kept.
   */
  follow(keys: Keys, after: number): ChangeFeed {
    if (after < this.#after) throw new HistoryGoneError(after);
    const feed: ChangeFeed = new ChangeFeed(keys, after, this.#limits.maxQueued, () =>
      this.#remove(keys, feed),
    );
    feed.start(this.#keptFor(keys, after));
    this.#feeds.add(feed);
    if ("prefix" in keys) {
      this.#byPrefix.set(feed, keys.prefix);
      return feed;
    }
    const same = this.#byKey.get(keys.key) ?? new Set();
    this.#byKey.set(keys.key, same.add(feed));
    return feed;
  }

  /** The number of open feeds. */
  get feeds(): number {
    return this.#feeds.size;
  }

  #keptFor(keys: Keys, after: number): Change[] {
    const wanted =
      "prefix" in keys
        ? ({ key }: Change) => key.startsWith(keys.prefix)
        : ({ key }: Change) => key === keys.key;
    return this.#kept.toArray().filter((change) => change.version > after && wanted(change));
  }

  #remove(keys: Keys, feed: ChangeFeed): void {
    this.#feeds.delete(feed);
    this.#byPrefix.delete(feed);
    if (!("key" in keys)) return;
    const same = this.#byKey.get(keys.key);
    same?.delete(feed);
    if (same?.size === 0) this.#byKey.delete(keys.key);
  }
}

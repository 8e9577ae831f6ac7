/**
 * The feeds of a key-value store, and the history behind them.
 *
 * Invariants:
 * - A feed returns each change of its keys after its first version once and in order, or fails. This also
 *   holds if the store applies its log again after a restart.
 * - The history is part of every snapshot, so it survives a restart and reaches nodes that receive a snapshot.
 * - A change costs nothing for the feeds of other keys.
 */

import { WorkTurn } from "../../storage/work-turn.ts";
import { HistoryGoneError } from "../errors.ts";
import { type Change, ChangeFeed, type Keys } from "./change-feed.ts";
import { History, type HistoryImage, type HistoryLimits } from "./history.ts";

export interface ChangesLimits extends HistoryLimits {
  /** The maximum number of changes queued in a feed. */
  readonly maxQueued: number;
}

type FeedsByName = Map<string, Set<ChangeFeed>>;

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
    for (const feed of this.#byKey.get(key) ?? []) feed.push(change);
    for (const [length, feeds] of this.#byPrefix)
      for (const feed of feeds.get(key.slice(0, length)) ?? []) feed.push(change);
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
    const turn = new WorkTurn();
    for (const feed of this.#feeds) {
      feed.catchUp(published);
      if (turn.isOver) await turn.next();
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

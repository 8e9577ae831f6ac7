/**
 * The recent changes of a store, which watches start from and catch up with.
 *
 * They are kept in blocks, in the order of their versions. The first search of a full block sorts a copy of it by key.
 * So adding a change updates no index, and a search compares a few keys in each block instead of all.
 *
 * Invariant: every change after the version `after` is kept. Older ones are dropped to stay within the limits.
 */

import { type Change, changeBytes, type Keys } from "./change-feed.ts";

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

const blockLength = 1_024;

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
    if (first > 0 || changes.length < blockLength) return changes.slice(first).filter(matches);
    this.#byKey ??= changes.toSorted((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0));
    const from = firstWhere(this.#byKey, 0, ({ key }) => key >= start);
    const end = firstWhere(this.#byKey, from, (change) => !matches(change));
    if (end - from > blockLength / 16) return changes.filter(matches);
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
  /** None is empty, and only the last one has room. */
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
    if ((this.#blocks.at(-1)?.changes.length ?? blockLength) === blockLength)
      this.#blocks.push(new Block());
    (this.#blocks.at(-1) as Block).changes.push(change);
    this.#length++;
    this.#bytes += changeBytes(change);
  }

  /**
   * Returns the next changes of the keys after a version, and whether later ones may be kept. Returns null if some
   * have been dropped.
   */
  page(keys: Keys, after: number): { changes: Change[]; hasMore: boolean } | null {
    if (after < this.#after) return null;
    const changes: Change[] = [];
    for (const block of this.#blocks) {
      if (block.lastVersion <= after) continue;
      if (changes.length >= blockLength / 4) return { changes, hasMore: true };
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

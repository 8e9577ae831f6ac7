/**
 * The queue of changes between a store and the reader of one watch. A slow reader must neither hold up the store nor
 * make the queue grow without limit.
 *
 * A feed on a node is therefore in one of two states. While it is live, the store pushes each change into its queue.
 * While it is behind, it ignores pushes, and instead reads pages from the node's history of recent changes until it has
 * caught up. It is behind at its start, after a snapshot is restored, and when its queue overflows. A feed in a client
 * has no history, so it fails if its queue overflows.
 *
 * Invariants:
 * - Versions increase, starting above the one that was passed to the constructor. `push` ignores a change that the
 *   feed has had already.
 * - Unless the feed has ended, every change of its keys up to `version` has been returned or is queued.
 */

import { Fifo } from "../../../runtime/fifo.ts";
import { returned } from "../../../runtime/scheduler/scheduler.ts";
import { monotonicNow } from "../../../runtime/time/clock.ts";
import { HistoryGoneError, WatchLaggedError } from "../errors.ts";

/** A change of one key. */
export interface Change {
  /** The key that changed. */
  readonly key: string;
  /** The log index of the command that made it. */
  readonly version: number;
  /** The new value; null if the key was deleted. */
  readonly value: Uint8Array | null;
}

/** One key, or all keys with a prefix. */
export type Keys = { readonly key: string } | { readonly prefix: string };

/** Returns the approximate size of a change in memory, in bytes. */
export function changeBytes({ key, value }: Change): number {
  return 100 + 2 * key.length + (value?.length ?? 0);
}

/** The changes that a feed can catch up with; see `History`. */
export interface Past {
  readonly after: number;
  page(keys: Keys, after: number): { changes: Change[]; hasMore: boolean } | null;
}

/** The maximum size of the pushed changes in a queue, in bytes. */
const MAX_QUEUED_BYTES = 32 << 20;
/** The number of pushed changes beyond which a feed with a history reads from there instead. */
const MAX_LIVE_CHANGES = 4_096;
/**
 * Changes that come within this time after the reader has waited form a batch, which counts towards neither limit. Even
 * a fast reader cannot take a batch as fast as a node applies it.
 */
const BATCH_MS = 1_000;

/** An async iterator for one reader. Leaving a `for await` loop over it ends the feed. */
export class ChangeFeed implements AsyncIterableIterator<Change> {
  readonly keys: Keys;
  /** The version after which it starts. */
  readonly since: number;
  readonly #onEnd: () => void;
  #version: number;
  readonly #maxQueued: number;
  readonly #past: Past | null;
  #isBehind = false;
  #copiesValues: boolean;
  readonly #queue: Fifo<Change> = new Fifo();
  /** The number of changes at the front of the queue that do not count towards its limits. */
  #uncounted = 0;
  /** The size of the others. */
  #queuedBytes = 0;
  #batchEndMs = Number.NEGATIVE_INFINITY;
  #error: Error | null = null;
  #ended = false;
  /** The calls of `next` that wait, in order. */
  readonly #waiting: PromiseWithResolvers<IteratorResult<Change>>[] = [];

  constructor(
    keys: Keys,
    after: number,
    maxQueued: number,
    onEnd: () => void,
    past: Past | null = null,
  ) {
    this.keys = keys;
    this.since = after;
    this.#version = after;
    this.#maxQueued = maxQueued;
    this.#onEnd = onEnd;
    this.#past = past;
    this.#copiesValues = past !== null;
  }

  /** The version up to which the feed has had all its changes; `since` at first. */
  get version(): number {
    return this.#version;
  }

  /** True once no more changes are added. */
  get hasEnded(): boolean {
    return this.#ended;
  }

  /** True while the reader has received all changes and waits for the next one. */
  get isCaughtUp(): boolean {
    return this.#waiting.length > 0;
  }

  /** Lets the reader have the store's own changes instead of copies. It must not modify them. */
  shared(): this {
    this.#copiesValues = false;
    return this;
  }

  /**
   * Continues with the history, which has changes that were not pushed. Fails with HistoryGoneError if it does not
   * reach back far enough.
   *
   * @param pushed the version up to which all changes were pushed.
   */
  catchUp(pushed: number): void {
    if (!this.#isBehind) this.#version = Math.max(this.#version, pushed);
    if (this.#version < (this.#past?.after ?? 0)) {
      this.fail(new HistoryGoneError(this.#version));
      return;
    }
    this.#isBehind = true;
    if (this.#queue.length === 0) this.#readPage();
    while (this.#queue.length > 0 && this.#waiting.length > 0)
      this.#waiting.shift()?.resolve(this.#take());
  }

  /** Fills the empty queue from the history. */
  #readPage(): void {
    const page = this.#past?.page(this.keys, this.#version) ?? null;
    if (page === null) {
      this.fail(new WatchLaggedError());
      return;
    }
    for (const change of page.changes) this.#queue.push(change);
    this.#uncounted = page.changes.length;
    this.#version = page.changes.at(-1)?.version ?? this.#version;
    this.#isBehind = page.hasMore;
  }

  /**
   * Adds a change. If the reader is too slow, the feed drops its queue and fails with a WatchLaggedError.
   *
   * @param maxBatch the number of changes of a batch that may be queued beyond the limits.
   */
  push(change: Change, maxBatch: number = Number.POSITIVE_INFINITY): void {
    if (this.#isBehind) {
      if (this.#version < (this.#past as Past).after) this.#lag();
      return;
    }
    if (change.version <= this.#version) return;
    this.#version = change.version;
    const waiting = this.#waiting.shift();
    if (waiting !== undefined) {
      this.#batchEndMs = monotonicNow() + BATCH_MS;
      waiting.resolve(this.#resultOf(change));
      return;
    }
    const mayJoinBatch = this.#queue.length === this.#uncounted && this.#uncounted < maxBatch;
    this.#queue.push(change);
    if (mayJoinBatch && monotonicNow() < this.#batchEndMs) {
      this.#uncounted++;
      return;
    }
    this.#queuedBytes += changeBytes(change);
    const queued = this.#queue.length - this.#uncounted;
    if (queued > this.#maxQueued) this.#lag();
    else if (
      this.#queuedBytes > MAX_QUEUED_BYTES ||
      (this.#past !== null && queued > MAX_LIVE_CHANGES)
    )
      this.#fallBehind();
  }

  /**
   * Empties a queue that has overflowed, and reads on from the node's history instead. Fails the feed if the history
   * no longer has the queued changes.
   */
  #fallBehind(): void {
    const version = (this.#queue.at(0) as Change).version - 1;
    if (this.#past === null || version < this.#past.after) {
      this.#lag();
      return;
    }
    this.#queue.clear();
    [this.#version, this.#uncounted, this.#queuedBytes, this.#isBehind] = [version, 0, 0, true];
  }

  #lag(): void {
    this.#queue.clear();
    this.fail(new WatchLaggedError());
  }

  /** Ends the feed. The reader gets the queued changes first, then the error. */
  fail(error: Error): void {
    this.#error = error;
    this.#close();
  }

  /** Ends the feed and drops the queued changes. */
  end(): void {
    this.#queue.clear();
    this.#error = null;
    this.#close();
  }

  /**
   * Resolves to the next change. If the feed has failed, rejects once with the error, and is done afterwards.
   */
  next(): Promise<IteratorResult<Change>> {
    if (this.#queue.length > 0) return Promise.resolve(this.#take());
    if (this.#isBehind && !this.#ended) {
      this.#readPage();
      return this.next();
    }
    const error = this.#error;
    this.#error = null;
    if (error !== null) return Promise.reject(error);
    if (this.#ended) return Promise.resolve(returned({ done: true, value: undefined }));
    const waiting = Promise.withResolvers<IteratorResult<Change>>();
    this.#waiting.push(waiting);
    return waiting.promise;
  }

  /** @internal Returns the next change if it is queued, otherwise null. */
  takeQueued(): Change | null {
    return this.#queue.length === 0 ? null : (this.#take().value as Change);
  }

  /** Takes the first change of the queue. */
  #take(): IteratorResult<Change> {
    const change = this.#queue.shift() as Change;
    if (this.#uncounted > 0) this.#uncounted--;
    else this.#queuedBytes -= changeBytes(change);
    // Calls of `next` that still wait would not read the next page themselves.
    if (this.#isBehind && this.#queue.length === 0 && this.#waiting.length > 0) this.#readPage();
    return this.#resultOf(change);
  }

  #resultOf(change: Change): IteratorResult<Change> {
    const value = this.#copiesValues ? { ...change, value: change.value?.slice() ?? null } : change;
    return { done: false, value };
  }

  /** Called when a `for await` loop is left. */
  return(): Promise<IteratorResult<Change>> {
    this.end();
    return Promise.resolve({ done: true, value: undefined });
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  #close(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#onEnd();
    for (const { resolve, reject } of this.#waiting.splice(0)) {
      const error = this.#error;
      this.#error = null;
      if (error === null) resolve({ done: true, value: undefined });
      else reject(error);
    }
  }
}

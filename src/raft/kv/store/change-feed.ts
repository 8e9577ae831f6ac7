/**
 * The changes that one watch returns.
 *
 * Invariant: versions increase, starting above the one that was passed to the constructor. `push` ignores a
 * change that the feed has had already.
 */

import { Fifo } from "../../../runtime/fifo.ts";
import { WatchLaggedError } from "../errors.ts";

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

/** The maximum size of the queued changes in a feed, in bytes, without its initial changes. */
const maxQueuedBytes = 32 << 20;

/** An async iterator for one reader. Leaving a `for await` loop over it ends the feed. */
export class ChangeFeed implements AsyncIterableIterator<Change> {
  readonly keys: Keys;
  /** The version after which it starts. */
  readonly since: number;
  readonly #onEnd: () => void;
  #version: number;
  #maxQueued: number;
  readonly #queue: Fifo<Change> = new Fifo();
  /** The size of the queued changes, without the initial ones. */
  #queuedBytes = 0;
  /** The number of initial changes that are still queued. */
  #initialChanges = 0;
  #error: Error | null = null;
  #ended = false;
  /** The calls of `next` that wait, in order. */
  readonly #waiting: {
    readonly resolve: (result: IteratorResult<Change>) => void;
    readonly reject: (error: unknown) => void;
  }[] = [];

  constructor(keys: Keys, after: number, maxQueued: number, onEnd: () => void) {
    this.keys = keys;
    this.since = after;
    this.#version = after;
    this.#maxQueued = maxQueued;
    this.#onEnd = onEnd;
  }

  /** The version of the last change in the feed; `since` if there has been none. */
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

  /** Queues the initial changes, which do not count towards the limits. */
  start(changes: readonly Change[]): void {
    for (const change of changes) this.#queue.push(change);
    this.#initialChanges = changes.length;
    this.#maxQueued += changes.length;
    this.#version = changes.at(-1)?.version ?? this.#version;
  }

  /** Adds a change. If the reader is too slow, the feed drops its queue and fails with a WatchLaggedError. */
  push(change: Change): void {
    if (change.version <= this.#version) return;
    this.#version = change.version;
    const waiting = this.#waiting.shift();
    if (waiting !== undefined) {
      waiting.resolve({ done: false, value: change });
      return;
    }
    this.#queue.push(change);
    this.#queuedBytes += changeBytes(change);
    if (this.#queue.length <= this.#maxQueued && this.#queuedBytes <= maxQueuedBytes) return;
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
    const value = this.#queue.shift();
    if (value !== undefined) {
      if (this.#initialChanges > 0) this.#initialChanges--;
      else this.#queuedBytes -= changeBytes(value);
      return Promise.resolve({ done: false, value });
    }
    const error = this.#error;
    this.#error = null;
    if (error !== null) return Promise.reject(error);
    if (this.#ended) return Promise.resolve({ done: true, value: undefined });
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
    });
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

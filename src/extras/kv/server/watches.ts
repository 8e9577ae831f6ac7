/**
 * The watches that a node serves. To a watcher, a node that is cut off looks like a store without changes. So while
 * there are watches, the node proves with linearizable reads that it is up to date.
 *
 * Invariants:
 * - A watch starts after such a read, unless its client cannot move to another node (as over HTTP) and names a version
 *   that this node has. Such a client is served at once, because an EventSource that is refused during an election
 *   would never try again.
 * - All watches fail once no read has succeeded for MAX_CUT_OFF_TIMEOUTS election timeouts, or the node has stopped.
 */

import { NotRunningError } from "../../../raft/node/errors.ts";
import type { RaftNode } from "../../../raft/node/node.ts";
import { clientWork, WorkSlice } from "../../../raft/storage/work-slice.ts";
import { type ClockTimer, startTimer } from "../../../runtime/time/clock.ts";
import { CutOffError, HistoryGoneError, KvBusyError } from "../errors.ts";
import type { Refusal } from "../protocol.ts";
import { type Change, type ChangeFeed, changeBytes, type Keys } from "../store/change-feed.ts";
import type { KvAnswer } from "../store/commands.ts";
import type { KvStore } from "../store/store.ts";
import { utf8 } from "./http-request.ts";

/** The number of election timeouts after which watches fail: enough for an election with one split vote. */
const MAX_CUT_OFF_TIMEOUTS = 5;

/** A client that can move its watch to another node. During an election it is refused instead of kept waiting. */
export interface RoamingWatcher {
  /** The cluster that it has watched so far. */
  readonly clusterId: string | undefined;
}

/** The time slice in which all watches start, since together they can have seconds of work. */
let starting: WorkSlice | null = null;

/** The number of queued changes that a watch sends in one step, so that one system call carries many. */
const CHANGES_PER_STEP = 32;

/**
 * Passes each change of a feed to `send`, which must not modify it. If the client is behind, `send` returns a promise,
 * and the next change waits for it. Yields to the event loop now and then. Throws the error of the feed.
 */
export async function sendChanges(
  feed: ChangeFeed,
  send: (change: Change) => Promise<void> | null,
): Promise<void> {
  const sendFrom = (first: Change): Promise<void> | null => {
    for (let sent = 1, change: Change | null = first; change !== null; sent++) {
      const behind = send(change);
      clientWork.wrote(changeBytes(change));
      if (behind !== null || sent === CHANGES_PER_STEP) return behind;
      change = feed.takeQueued();
    }
    return null;
  };
  for await (const change of feed.shared()) {
    const behind = clientWork.run(() => sendFrom(change));
    if (behind !== null) await behind;
  }
}

export class Watches {
  readonly #node: RaftNode<KvAnswer>;
  readonly #store: KvStore;
  readonly #electionTimeoutMs: number;
  /** Feeds that have ended stay here until the next check. */
  #feeds: ChangeFeed[] = [];
  /** The timer of the next check, or of the one in progress. */
  #timer: ClockTimer | null = null;
  /** The reads that have not begun yet, and that further watches can join. */
  readonly #nextReads: Map<"once" | "retry", Promise<number>> = new Map();
  /** Watches start one after another, so that a new time slice wakes only the first that waits. */
  #lastStart: Promise<void> = Promise.resolve();

  constructor(node: RaftNode<KvAnswer>, store: KvStore, electionTimeoutMs: number) {
    this.#node = node;
    this.#store = store;
    this.#electionTimeoutMs = electionTimeoutMs;
  }

  async start(
    keys: Keys,
    after: number | null,
    maxWatches: number,
    watcher?: RoamingWatcher,
  ): Promise<ChangeFeed> {
    const isKnown = watcher === undefined && after !== null && after <= this.#store.version;
    const version = isKnown
      ? this.#store.version
      : await this.#sharedRead(watcher === undefined ? "retry" : "once");
    // Entries that are not commands raise the commit index, but not the version.
    if (after !== null && after > version && after > (await this.#node.status()).commitIndex)
      throw new HistoryGoneError(after, "foreign");
    this.#lastStart = this.#lastStart.then(() => {
      starting ??= new WorkSlice();
      return starting.isOver ? starting.next() : undefined;
    });
    await this.#lastStart;
    if (this.#store.watchers >= maxWatches)
      throw new KvBusyError(`this node already has ${maxWatches} watches, which is the limit`);
    const feed = this.#store.watch(keys, after ?? version, watcher?.clusterId);
    this.#feeds.push(feed);
    if (this.#timer === null) this.#checkLater();
    return feed;
  }

  failAll(error: Error): void {
    this.#timer?.stop();
    this.#timer = null;
    for (const feed of this.#feeds.splice(0)) if (!feed.hasEnded) feed.fail(error);
  }

  #checkLater(): void {
    this.#feeds = this.#feeds.filter((feed) => !feed.hasEnded);
    this.#timer = null;
    if (this.#feeds.length === 0) return;
    this.#timer = startTimer(this.#electionTimeoutMs, () => {
      this.#currentVersion("retry").then(
        () => this.#checkLater(),
        (error: Error) => this.failAll(error),
      );
    });
  }

  /**
   * Like `#currentVersion`. Watches that start together share one read, since thousands would
   * exceed the node's limit.
   */
  #sharedRead(attempts: "once" | "retry"): Promise<number> {
    return this.#nextReads.getOrInsertComputed(attempts, async () => {
      await delay(0);
      this.#nextReads.delete(attempts);
      return this.#currentVersion(attempts);
    });
  }

  /** Reads the version linearizably. Throws CutOffError or NotRunningError. */
  async #currentVersion(attempts: "once" | "retry"): Promise<number> {
    const timeout = new AbortController();
    const timer = startTimer(MAX_CUT_OFF_TIMEOUTS * this.#electionTimeoutMs, () => timeout.abort());
    try {
      for (;;)
        try {
          return await this.#node.read(() => this.#store.version, "quorum", timeout.signal);
        } catch (cause) {
          if (cause instanceof NotRunningError) throw cause;
          if (attempts === "once" || timeout.signal.aborted)
            throw new CutOffError(this.#node.id, { cause });
          await delay(this.#electionTimeoutMs / 10);
        }
    } finally {
      timer.stop();
    }
  }
}

function delay(durationMs: number): Promise<void> {
  return new Promise((resolve) => {
    startTimer(durationMs, resolve);
  });
}

// -------------------------------------------------------------------------------- server-sent events
//
// Watches as server-sent events. The id of an event is a version, from which a client can continue.
//
// Invariant: a change is encoded once, however many watches send it.

export const eventStreamHeaders = {
  "content-type": "text/event-stream",
  // By default, nginx holds a response back until its buffer is full.
  "x-accel-buffering": "no",
} as const;

/** Returns an entry or change for JSON. The value becomes text if it is valid UTF-8, otherwise base64. */
export function jsonOf({ key, version, value }: Change): object {
  if (value === null) return { key, version, deleted: true };
  try {
    return { key, version, value: utf8.decode(value) };
  } catch {
    return { key, version, base64: value.toBase64() };
  }
}

const events: WeakMap<Change, Uint8Array> = new WeakMap();

export function changeEvent(change: Change): Uint8Array {
  return events.getOrInsertComputed(change, () => {
    const kind = change.value === null ? "delete" : "set";
    const data = JSON.stringify(jsonOf(change));
    return Buffer.from(`id: ${change.version}\nevent: ${kind}\ndata: ${data}\n\n`);
  });
}

/** The last event of a watch that has failed. */
export function errorEvent({ reason, message }: Refusal): string {
  return `event: error\ndata: ${JSON.stringify({ error: reason, message })}\n\n`;
}

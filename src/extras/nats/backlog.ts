/**
 * Makes `send` wait while a queue is at its capacity. The senders do the counting, because the server's own limit,
 * `max_msgs`, can stall streams with three replicas on nats-server 2.9.
 *
 * The server numbers the values in sequence. Suppose that it reports 100 as the last number, with 10 values stored, so
 * 90 have been removed. If our next send gets the number 105, we count 15 values, including those of other senders,
 * without asking again. We learn of further removals only by asking, so the count errs on the high side.
 *
 * Invariant: the count is at least the number of values stored when this sender last heard from the server, plus its
 * own values in flight. So the capacity is exceeded by no more than other senders have in flight. A sender that has not
 * heard from the server for LONGEST_PAUSE_MS, or never has, asks before it sends.
 */

import { sleep } from "../../csp/time/index.ts";
import { monotonicNow } from "../../runtime/time/clock.ts";
import type { Cancel } from "../../runtime/waits/cancel.ts";
import { awaitUntil } from "./waiting.ts";

/** The part of a stream's state that is needed here. */
export interface StreamState {
  /** The number of values stored. */
  readonly messages: number;
  /** The sequence number of the last one ever stored. */
  readonly last_seq: number;
  /** The time when the stream was created. Its numbers start again if it is created anew. */
  readonly created: string;
}

const SHORTEST_PAUSE_MS = 2;
const LONGEST_PAUSE_MS = 100;

export class Backlog {
  readonly #capacity: number;
  readonly #readState: () => Promise<StreamState>;
  #lastSequence = 0;
  /** The number of values that had been removed from the stream when its state was last read. */
  #removed = 0;
  #inFlight = 0;
  #reading: Promise<void> | null = null;
  #pauseMs = 0;
  #created = "";
  #heardMs = Number.NEGATIVE_INFINITY;

  /** @param readState asks the server; its errors end the waits for room. */
  constructor(capacity: number, readState: () => Promise<StreamState>) {
    this.#capacity = capacity;
    this.#readState = readState;
  }

  get #isFull(): boolean {
    return this.#lastSequence - this.#removed + this.#inFlight >= this.#capacity;
  }

  /** Waits for room and reserves it. Each successful call must be followed by one of `settle`. */
  async reserve(cancel: Cancel | undefined): Promise<void> {
    let isStale = monotonicNow() - this.#heardMs > LONGEST_PAUSE_MS;
    while (isStale || this.#isFull) {
      this.#reading ??= this.#read().finally(() => {
        this.#reading = null;
      });
      await awaitUntil(this.#reading, cancel);
      isStale = false;
    }
    this.#pauseMs = 0;
    this.#inFlight++;
  }

  /**
   * Called when a send has ended. `sequence` is the number that the server gave the value, or 0 if it was not stored.
   */
  settle(sequence: number): void {
    this.#inFlight--;
    if (sequence > this.#lastSequence) this.#heardMs = monotonicNow();
    this.#lastSequence = Math.max(this.#lastSequence, sequence);
  }

  /** Asks the server once, after a pause that grows while the queue stays full. */
  async #read(): Promise<void> {
    if (this.#pauseMs > 0) await sleep(this.#pauseMs);
    this.#pauseMs = Math.min(Math.max(SHORTEST_PAUSE_MS, this.#pauseMs * 2), LONGEST_PAUSE_MS);
    const { messages, last_seq, created } = await this.#readState();
    if (created !== this.#created) this.#lastSequence = 0;
    this.#created = created;
    this.#heardMs = monotonicNow();
    this.#lastSequence = Math.max(this.#lastSequence, last_seq);
    this.#removed = last_seq - messages;
  }
}

/**
 * The results of `map` on their way to a receiver that takes them one by one.
 *
 * Invariants:
 * - Results are delivered in the order of their entries.
 * - At most `limit` places are taken, by calls in progress and by results that were not received.
 * - The first entry, once it has its result, waits in the channel as a sender. No goroutine runs to deliver it.
 */

import type { Channel } from "../csp/chan.ts";
import { Fifo } from "../runtime/fifo.ts";
import { type Operation, operation } from "../runtime/operation.ts";
import { park, ready } from "../runtime/scheduler.ts";
import { CALL, Waiter, WaitQueue } from "../runtime/waiter.ts";
import type { CallContext } from "./call-context.ts";

/** The result of a call that has none to deliver. */
export const SKIPPED: unique symbol = Symbol("skipped");
const PENDING: unique symbol = Symbol("pending");

/** The place of one call in the order of the results. */
export interface Entry<T> {
  result: T | typeof SKIPPED | typeof PENDING;
  /** The context that the result may depend on. */
  ctx: CallContext | null;
}

const inside = { describe: () => "" };

export class Results<T> {
  readonly #channel: Channel<T>;
  readonly #entries = new Fifo<Entry<T>>();
  /** Workers that wait for a place. */
  readonly #workers = new WaitQueue("map (results not taken)", inside);
  /** The producer, after the last call. */
  readonly #producer = new WaitQueue("map (results not taken)", inside);
  readonly #sender = new Waiter(CALL, () => {
    this.#shift();
    this.#deliver();
  });
  #places: number;
  #isSealed = false;

  constructor(channel: Channel<T>, limit: number) {
    this.#channel = channel;
    this.#places = limit;
  }

  /** Takes a place if one is free. Returns whether it did. */
  tryReserve(): boolean {
    if (this.#places === 0) return false;
    this.#places--;
    return true;
  }

  /** Waits for a place, and takes it. */
  readonly reserve: Operation<void> = operation((g) => {
    park(g, this.#workers);
    return false;
  });

  /** Lets all workers go on, since no further call will begin. */
  dismissWorkers(): void {
    this.#places = Number.POSITIVE_INFINITY;
    this.#workers.drain(ready);
  }

  /** Adds an entry, for which a place was taken. */
  add(): Entry<T> {
    const entry: Entry<T> = { result: PENDING, ctx: null };
    if (!this.#isSealed) this.#entries.push(entry);
    return entry;
  }

  settle(entry: Entry<T>, result: T | typeof SKIPPED, ctx: CallContext | null): void {
    entry.result = result;
    entry.ctx = ctx;
    if (entry === this.#entries.at(0)) this.#deliver();
  }

  /** After a failure: keeps the results that wait only for the receiver, and accepts no others. */
  seal(): void {
    if (this.#isSealed) return;
    this.#isSealed = true;
    for (const entry of this.#entries.takeAll()) {
      if (entry.result === PENDING) break;
      entry.ctx?.handOver();
      this.#entries.push(entry);
    }
    this.dismissWorkers();
  }

  /** Drops all results, since nobody wants them. */
  discard(): void {
    this.#entries.clear();
    this.#sender.queue?.remove(this.#sender);
    this.#sender.value = undefined;
    this.seal();
    this.#producer.drain(ready);
  }

  /** Waits until all results were received or dropped. */
  readonly delivered: Operation<void> = operation((g) => {
    if (this.#entries.length === 0) return true;
    park(g, this.#producer);
    return false;
  });

  #deliver(): void {
    for (let first = this.#entries.at(0); first !== undefined; first = this.#entries.at(0)) {
      const { result } = first;
      if (result === PENDING) return;
      if (result !== SKIPPED && !this.#channel.trySend(result)) {
        this.#sender.value = result;
        park(this.#sender, this.#channel.sendq);
        return;
      }
      this.#shift();
    }
    this.#producer.drain(ready);
  }

  #shift(): void {
    this.#entries.shift()?.ctx?.handOver();
    const worker = this.#workers.shift();
    if (worker === null) this.#places++;
    else ready(worker);
  }
}

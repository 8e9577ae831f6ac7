/**
 * One reader of a `broadcast`. It buffers the values that the reader has yet to receive, and feeds them to its stream.
 *
 * Invariants:
 * - It collects values from its creation on, although its stream starts only with the first receive.
 * - Once the stream has started, the oldest value waits in its channel as a sender. No goroutine holds a value, so the
 *   oldest one can be dropped until the moment it is received.
 * - The stream ends when `end` was called and no value is left.
 */

import { Fifo } from "../../runtime/fifo.ts";
import type { Failure } from "../../runtime/goroutines/unreported-errors.ts";
import { park, ready } from "../../runtime/scheduler/scheduler.ts";
import { CALL, type WaitedOn, Waiter, WaitQueue } from "../../runtime/scheduler/waiter.ts";
import { signalOf } from "../../runtime/waits/cancel.ts";
import { type CancelSignal, type Listener, listenerOf } from "../../runtime/waits/cancel-signal.ts";
import { operation, type Parked } from "../../runtime/waits/operation.ts";
import type { Context } from "../context/index.ts";
import type { Output, Stream } from "./stream.ts";

/** The broadcast, as its subscriptions see it. */
export interface Publisher<T> extends WaitedOn {
  /** Called when `subscription` has received a value. */
  advanced(subscription: Subscription<T>): void;
  /** Called when `subscription` wants no more values. */
  left(subscription: Subscription<T>): void;
}

export class Subscription<T> {
  /** The stream that it feeds, which is made after it. */
  stream: Stream<T> | null = null;
  /** The broadcast's count of idle points (idle-point.ts) when a value last found the reader waiting. */
  waitedAt = -1;
  readonly #publisher: Publisher<T>;
  readonly #values = new Fifo<T>();
  readonly #waiting: WaitQueue;
  readonly #sender = new Waiter(CALL, () => {
    this.#shift();
    this.#deliver();
  });
  /** A reader that is cancelled before its first receive must not hold back the others. */
  readonly #cancel: CancelSignal;
  readonly #onCancel: Listener = listenerOf(() => this.leave());
  /** The number of values that were replayed to it; 0 once it has caught up. */
  #replayed: number;
  #out: Output<T> | null = null;
  #hasEnded = false;
  #failure: Failure | null = null;

  constructor(publisher: Publisher<T>, cancel: CancelSignal, history: readonly T[]) {
    for (const value of history) this.#values.push(value);
    this.#replayed = history.length;
    this.#publisher = publisher;
    this.#waiting = new WaitQueue("broadcast.subscribe", publisher);
    this.#cancel = cancel;
    if (!cancel.aborted) cancel.add(this.#onCancel);
  }

  /**
   * The number of values by which it is behind. A replay does not count, so this is negative while
   * it gains on the source.
   */
  get length(): number {
    return this.#values.length - this.#replayed;
  }

  /** Hands `value` to the reader if that is waiting, and otherwise keeps it. */
  push(value: T): void {
    this.#values.push(value);
    if (this.#values.length === 1) this.#deliver();
  }

  /** Hands `value` to the reader if that is waiting. Returns whether it was. */
  tryHand(value: T): boolean {
    return this.#values.length === 0 && this.#out?.channel.trySend(value) === true;
  }

  /** Undoes the last `push`, since the reader has not made room for it. Returns that value. */
  takeBack(): T {
    const values = this.#values.takeAll();
    const newest = values.pop() as T;
    for (const value of values) this.#values.push(value);
    if (values.length === 0) this.#withdraw();
    return newest;
  }

  /** Adds `value` and drops the oldest. */
  replaceOldest(value: T): void {
    this.#values.push(value);
    this.#values.shift();
    this.#sender.value = this.#values.at(0);
  }

  /** Ends the stream after the values that it has, with the error of `failure` if there is one. */
  end(failure: Failure | null): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    this.#failure = failure;
    this.#cancel.remove(this.#onCancel);
    if (failure !== null) this.#out?.fail(failure.error);
    if (this.#values.length === 0) this.#waiting.drain(ready);
  }

  /** Drops its values and ends the stream at once. */
  leave(failure: Failure | null = null): void {
    this.#values.clear();
    this.#withdraw();
    this.end(failure);
    this.#waiting.drain(ready);
    this.#publisher.left(this);
  }

  /** The producer of the stream. */
  *run(out: Output<T>, ctx: Context): Generator<Parked, void, unknown> {
    const signal = signalOf(ctx);
    if (signal.aborted) throw signal.reason;
    signal.addEventListener("abort", () => this.leave());
    this.#out = out;
    if (this.#failure !== null) out.fail(this.#failure.error);
    this.#deliver();
    yield* operation((g) => {
      if (this.#hasEnded && this.#values.length === 0) return true;
      park(g, this.#waiting);
      return false;
    });
    if (signal.aborted) throw signal.reason;
  }

  #deliver(): void {
    if (this.#out === null) return;
    const { channel } = this.#out;
    while (this.#values.length > 0) {
      const value = this.#values.at(0) as T;
      if (!channel.trySend(value)) {
        this.#sender.value = value;
        park(this.#sender, channel.sendq);
        return;
      }
      this.#shift();
    }
    if (this.#hasEnded) this.#waiting.drain(ready);
  }

  #withdraw(): void {
    this.#sender.queue?.remove(this.#sender);
    this.#sender.value = undefined;
  }

  #shift(): void {
    this.#values.shift();
    if (this.#values.length === 0) this.#replayed = 0;
    this.#publisher.advanced(this);
  }
}

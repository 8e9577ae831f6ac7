/**
 * Emits the results of concurrent calls in the order of the calls.
 *
 * Invariants:
 * - The entries are a list in the order of the calls. Its first is the oldest whose result has not been emitted.
 * - There are at most `limit` entries.
 */

import type { Context } from "../context/index.ts";
import { type Operation, operation, type Parked } from "../runtime/operation.ts";
import { park, ready } from "../runtime/scheduler.ts";
import { WaitQueue } from "../runtime/waiter.ts";
import { endWith, type Output } from "./stream.ts";

/** The result of one call. */
export interface Entry<T> {
  result: T | undefined;
  done: boolean;
  next: Entry<T> | null;
}

const inside = { describe: () => "" };

export class InOrder<T> {
  readonly #out: Output<T>;
  readonly #limit: number;
  readonly #ctx: Context;
  /** Workers that wait for room for another entry. */
  readonly #workers = new WaitQueue("map (results not taken)", inside);
  /** The goroutine of `send`, while the oldest result is not ready. */
  readonly #sender = new WaitQueue("map (next result)", inside);
  #count = 0;
  #oldest: Entry<T> | null = null;
  #newest: Entry<T> | null = null;
  #complete = false;

  constructor(out: Output<T>, limit: number, ctx: Context) {
    this.#out = out;
    this.#limit = limit;
    this.#ctx = ctx;
    endWith(ctx, this.#workers);
    endWith(ctx, this.#sender);
  }

  /** Reserves room for an entry, if there are fewer than `limit`. Returns whether it did. */
  tryReserve(): boolean {
    if (this.#count === this.#limit) return false;
    this.#count++;
    return true;
  }

  /** Waits for room for an entry, and reserves it. */
  readonly reserve: Operation<void> = operation((g) => {
    this.#check();
    park(g, this.#workers);
    return false;
  });

  /** Adds an entry, for which room was reserved. */
  add(): Entry<T> {
    const entry: Entry<T> = { result: undefined, done: false, next: null };
    if (this.#newest === null) this.#oldest = entry;
    else this.#newest.next = entry;
    this.#newest = entry;
    return entry;
  }

  settle(entry: Entry<T>, result: T): void {
    entry.result = result;
    entry.done = true;
    if (entry !== this.#oldest || this.#sender.empty) return;
    // A waiting receiver gets its value at once, without a switch to the goroutine of `send`.
    while (this.#oldest?.done && this.#out.channel.trySend(this.#oldest.result as T)) this.#shift();
    if (this.#oldest?.done) this.#wakeSender();
  }

  /** Called when there will be no more entries. */
  end(): void {
    this.#complete = true;
    this.#wakeSender();
  }

  /** Emits the results until there are no more. */
  *send(): Generator<Parked, void, unknown> {
    while (this.#oldest !== null || !this.#complete) {
      if (this.#oldest?.done) {
        yield* this.#out.emit(this.#oldest.result as T);
        this.#shift();
      } else yield* this.nextResult;
    }
  }

  /** Removes the oldest entry, whose result has been emitted. */
  #shift(): void {
    this.#oldest = this.#oldest?.next ?? null;
    if (this.#oldest === null) this.#newest = null;
    const worker = this.#workers.shift();
    if (worker === null) this.#count--;
    else ready(worker);
  }

  /** Waits until the oldest result is ready. */
  readonly nextResult: Operation<void> = operation((g) => {
    this.#check();
    park(g, this.#sender);
    return false;
  });

  #wakeSender(): void {
    const w = this.#sender.shift();
    if (w !== null) ready(w);
  }

  #check(): void {
    const ended = this.#ctx.err();
    if (ended !== undefined) throw ended;
  }
}

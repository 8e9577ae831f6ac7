/**
 * A value that a receiver holds until it is settled: acknowledged, returned to the queue, or moved to the failed ones.
 *
 * A receiver fetches values ahead of its handlers, and the server counts every delivery. Suppose that `maxAttempts` is
 * 1 and a receiver closes with a value still in its channel. If it simply returned the value, the next delivery would
 * be the second, and the value would fail without ever having been handled. So `giveBack` stores a copy, whose headers
 * carry the attempts really used, and acknowledges the original. If the server is too full for a copy, it records a
 * refund: a number of deliveries to subtract from the server's count (refunds.ts).
 */

import { headers, type Msg, type MsgHdrs } from "@nats-io/transport-node";
import { mustBe } from "../../runtime/errors/arguments.ts";
import { warnOfArgument } from "../../runtime/errors/options.ts";
import { type Duration, durationToMs } from "../../runtime/time/temporal.ts";
import { type Cancel, signalOf } from "../../runtime/waits/cancel.ts";
import { nanos } from "./options.ts";
import type { Refunds } from "./refunds.ts";
import { isFull } from "./refusals.ts";
import { awaitUntil } from "./waiting.ts";

/** The receiver, as used by its deliveries. */
export interface ReceiverLink {
  /** Called when a delivery was settled: it no longer counts against the window. */
  release(delivery: Delivery<unknown>): void;
  /** Sends an answer and waits until the server has taken it. */
  request(subject: string, answer: Uint8Array, cancel: Cancel | undefined): Promise<void>;
  /** Stores the value among the failed ones. */
  moveToFailed(delivery: Delivery<unknown>, data: Uint8Array, error: unknown): Promise<void>;
}

/** JetStream's replies to a delivery. */
const ACK = new TextEncoder().encode("+ACK");
const NAK = "-NAK";
const IN_PROGRESS = "+WPI";
/** About 30 years. A larger delay is probably a date, and a much larger one overflows on the server. */
const MAX_DELAY_MS = 1e12;

/** The headers of a value that was stored again: its first sequence number, and the attempts that it had used. */
const sequenceHeader = "Goroutine-Kit-Sequence";
const attemptsHeader = "Goroutine-Kit-Attempts";

/** Stores a value at the end of its queue, once for each id. Tries again until `cancel` ends. */
export type StoreAgain = (
  data: Uint8Array,
  headers: MsgHdrs,
  id: string,
  cancel: Cancel,
) => Promise<unknown>;

/**
 * A delivered value. It belongs to this receiver until one of its methods settles it. Only the first of these calls
 * has an effect. `using job = ...` returns the value to the queue at the end of the block unless it was settled
 * before, so a handler that throws loses nothing. A call whose argument is refused does not settle it.
 */
export class Delivery<T> implements Disposable {
  /** The number of deliveries of the value: 1 the first time. */
  readonly attempt: number;
  /** The sequence number of the value in its queue. */
  readonly sequence: number;
  /** @internal Identifies the value, also among those of an earlier queue of the same name. */
  readonly storedAs: string;
  readonly #message: Msg;
  readonly #receiver: ReceiverLink;
  #value: T | undefined;
  #settled = false;
  /** The server's count of deliveries. */
  readonly #deliveries: number;
  #refunded: Promise<number> | null = null;

  /** @internal */
  constructor(message: Msg, receiver: ReceiverLink) {
    this.#message = message;
    this.#receiver = receiver;
    const [attempt, sequence, storedAs] = readReply(message.reply ?? "");
    this.#deliveries = attempt;
    this.attempt = attempt + countIn(message, attemptsHeader);
    this.sequence = countIn(message, sequenceHeader) || sequence;
    this.storedAs = storedAs;
  }

  /** The value, as returned by the queue's codec and schema. */
  get value(): T {
    return this.#value as T;
  }

  /**
   * Removes the value from the queue. The acknowledgement may be lost with the connection; then the value is
   * delivered again. The receiver reports a closed connection or a refusal, and so does `doubleAck`.
   */
  ack(): void {
    if (this.#settle()) this.#message.respond(ACK);
  }

  /**
   * As `ack`, and waits until the server has removed the value, which makes a second delivery rarer. The request is not
   * retried.
   *
   * @param cancel ends the wait with its reason; the value may or may not have been removed.
   */
  async doubleAck(cancel?: Cancel): Promise<void> {
    if (cancel !== undefined) signalOf(cancel); // throws if it is neither a context nor a signal
    if (this.#settle()) await this.#receiver.request(this.#message.reply ?? "", ACK, cancel);
  }

  /**
   * Returns the value to the queue. It is delivered again at once, or after `delayMs` milliseconds.
   *
   * @throws {RangeError} if the delay is over 10^12 ms, which is about 30 years.
   */
  nack(delayMs: Duration = 0): void {
    const answer = nakAfter(durationToMs("nack: delayMs", delayMs));
    if (this.#settle()) this.#message.respond(answer);
  }

  /**
   * Moves the value to the queue's `failed()`, with the reason. If that is not possible, returns the value to the queue
   * and rejects with the error.
   */
  async fail(reason: unknown): Promise<void> {
    if (this.#settled) return;
    this.#settled = true; // by this call, which may outlast the block of the delivery
    try {
      await this.#receiver.moveToFailed(this, this.#message.data, reason);
    } catch (error) {
      this.#settled = false;
      this[Symbol.dispose]();
      throw error;
    }
    this.#settled = false;
    this.ack();
  }

  /** As `nack`, if the value was not settled. On a closed connection it is delivered again after `ackWaitMs`. */
  [Symbol.dispose](): void {
    try {
      this.nack();
    } catch {
      // The connection is closed. The server gives the value to another receiver by itself.
    }
  }

  /**
   * @internal Returns a value that no handler has seen, so that this delivery does not count. The server counts every
   * one, so a copy takes the place of the value. If the server is full, a refund is recorded instead. If neither can be
   * stored, this delivery stays unsettled.
   */
  async giveBack(storeAgain: StoreAgain, refunds: Refunds, cancel: Cancel): Promise<void> {
    const refunded = await awaitUntil(this.deduct(refunds), cancel);
    const own = headers();
    for (const [name, values] of this.#message.headers ?? [])
      if (!name.startsWith("Nats-")) for (const value of values) own.append(name, value);
    own.set(sequenceHeader, `${this.sequence}`);
    own.set(attemptsHeader, `${this.attempt - 1}`);
    try {
      await storeAgain(this.#message.data, own, `again-${this.storedAs}`, cancel);
      this.ack();
    } catch (error) {
      if (!isFull(error)) throw error;
      await awaitUntil(refunds.record(this.storedAs, refunded + 1), cancel);
      this.nack();
    }
  }

  /** @internal True if the server has delivered this copy of the value before. */
  get isRedelivered(): boolean {
    return this.#deliveries > 1;
  }

  /** @internal Deducts the refunded deliveries from `attempt`, once, and returns their number. */
  deduct(refunds: Refunds): Promise<number> {
    if (!this.isRedelivered) return Promise.resolve(0);
    this.#refunded ??= refunds.countOf(this.storedAs).then((recorded) => {
      const count = Math.min(recorded, this.#deliveries - 1);
      Object.assign(this, { attempt: this.attempt - count });
      return count;
    });
    return this.#refunded;
  }

  /** @internal Reads the value; `decode` may refuse it. */
  async open(decode: (data: Uint8Array) => Promise<T>): Promise<void> {
    this.#value = await decode(this.#message.data);
  }

  /** @internal Tells the server that the value is still being handled. */
  keepAlive(): void {
    this.#message.respond(IN_PROGRESS);
  }

  #settle(): boolean {
    if (this.#settled) return false;
    this.#settled = true;
    this.#receiver.release(this);
    return true;
  }
}

function nakAfter(delayMs: number): string {
  // As the handler of a rejection, `nack` may get any error, which means no delay.
  if (Object(delayMs).constructor === Object || Number.isNaN(delayMs))
    warnOfArgument("nack: delayMs", "a number", delayMs);
  const ms = Number(delayMs);
  if (ms > MAX_DELAY_MS)
    throw new RangeError(mustBe("nack: delayMs", `at most ${MAX_DELAY_MS}`, delayMs));
  return ms > 0 ? `${NAK} ${JSON.stringify({ delay: Math.round(nanos(ms)) })}` : NAK;
}

/** Returns the number in a header; 0 if there is none. */
function countIn(message: Msg, header: string): number {
  const count = Number(message.headers?.get(header) ?? 0);
  return Number.isSafeInteger(count) && count > 0 ? count : 0;
}

/**
 * Reads the attempt and the sequence number from the subject for answers:
 * `$JS.ACK.<stream>.<consumer>.<attempt>.<sequence>.<delivery>.<time of storing>...`, where newer servers put a domain
 * and an account before the stream.
 */
function readReply(subject: string): [attempt: number, sequence: number, storedAs: string] {
  const tokens = subject.split(".");
  const at = tokens.length > 9 ? 6 : 4;
  return [Number(tokens[at]), Number(tokens[at + 1]), `${tokens[at + 1]}-${tokens[at + 3]}`];
}

/**
 * The receiving end of a queue: a local channel of deliveries.
 *
 * It requests values by JetStream's pull requests. (The client's own `consume` and `fetch` end without waiting for
 * values in transit, which would then be delivered again only after `ackWaitMs`.)
 *
 * Invariants:
 * - The values held here and those requested are at most `window` together, and the channel has room for them.
 * - One request is open at a time. A request that ended in any other way than by delivering its values is not reused:
 *   its subscription is drained, so that the server sends nothing more for it.
 * - Every delivery that is not settled is kept alive, even after the receiver was closed.
 * - A value that no handler has seen costs no attempt when the receiver ends, provided that it can be stored again or
 *   refunded (see delivery.ts). That includes values in flight: if attempts are limited, `close` waits until the last
 *   pull request has ended.
 * - No error escapes from work in the background. It ends the receiver, which reports it by `err` and `close`.
 */

import type { Msg, NatsConnection, Subscription } from "@nats-io/transport-node";
import { chan } from "../../csp/chan.ts";
import type { Chan, RecvChan } from "../../csp/chan-types.ts";
import { background } from "../../csp/context/context.ts";
import { withCancel, withTimeout } from "../../csp/context/index.ts";
import { go } from "../../csp/go.ts";
import { recv } from "../../csp/operations.ts";
import { select } from "../../csp/select.ts";
import { newTicker, newTimer, sleep } from "../../csp/time/index.ts";
import { returned, thrown } from "../../runtime/scheduler/scheduler.ts";
import { monotonicNow } from "../../runtime/time/clock.ts";
import { spend } from "../../runtime/time/time-slice.ts";
import type { Cancel } from "../../runtime/waits/cancel.ts";
import { Delivery, type ReceiverLink, type StoreAgain } from "./delivery.ts";
import { AttemptsError, ConnectionClosedError, PullRefusedError } from "./errors.ts";
import { checkCount, nanos } from "./options.ts";
import { PullSize } from "./pull-size.ts";
import type { Refunds } from "./refunds.ts";
import { isClosed, isTransientPull, onDenial, reasonOf } from "./refusals.ts";
import { awaitUntil } from "./waiting.ts";

/** The options of a receiver. */
export interface ReceiverOptions {
  /**
   * The largest number of values that this receiver holds, from their delivery until they are settled: the number
   * that it handles at a time, plus some if they are handled faster than the network delivers them. 1 to 65,536; 1 by
   * default.
   */
  readonly window?: number | undefined;
}

/** The queue, as used by its receivers. */
export interface Origin<T> {
  readonly name: string;
  readonly consumer: string;
  readonly connection: NatsConnection;
  readonly inboxPrefix: string;
  readonly ackWaitMs: number;
  readonly maxAttempts: number;
  decode(data: Uint8Array): Promise<T>;
  moveToFailed(delivery: Delivery<unknown>, data: Uint8Array, error: unknown): Promise<void>;
  readonly storeAgain: StoreAgain;
  readonly refunds: Refunds;
  /** Waits until the server confirms that the queue exists. Rejects with the reason if it never will. */
  untilServed(cancel: Cancel): Promise<unknown>;
}

/** A pull request and the subscription that receives its values. */
interface Request {
  readonly inbox: string;
  readonly subscription: Subscription;
  /** The number of requested values that have not come yet. */
  left: number;
}

/** The interval of the server's heartbeats while a request is open. */
const HEARTBEAT_MS = 1000;
const SILENCE_MS = 2.5 * HEARTBEAT_MS;
/**
 * The options of a pull request if attempts are limited. `close` must then wait for the request to expire, since it
 * cannot be cancelled. The server's message about the expiry serves as the heartbeat.
 */
const shortRequest = { expires: nanos(HEARTBEAT_MS) };
const longRequest = { expires: nanos(30_000), idle_heartbeat: nanos(HEARTBEAT_MS) };
/** The time after which a receiver is closed even if the server cannot be reached. */
const CLOSE_MS = 5000;
/** The number of unseen values that are stored again at a time. */
const GIVEN_BACK_AT_ONCE = 32;
/** The time between two settled deliveries that suggests a slow handler, which may have delayed timers. */
const SLOW_HANDLER_MS = 1;

/** Receives the values of a queue by a channel. */
export class Receiver<T> implements AsyncDisposable {
  readonly #origin: Origin<T>;
  readonly #link: ReceiverLink;
  readonly #window: number;
  readonly #channel: Chan<Delivery<T>>;
  readonly #unsettled = new Set<Delivery<unknown>>();
  readonly #size: PullSize;
  /** The held values that no handler will get. */
  readonly #unseen: Delivery<T>[] = [];
  /** The values that are being decoded. */
  readonly #opening = new Set<Delivery<T>>();
  /** Resolves once the values that were unseen when the receiver ended are back in the queue. */
  #returning: Promise<void> = Promise.resolve();
  #isReturned = false;
  /** Gets a value when the receiver is closed and nothing more can come for its request. */
  readonly #requestEnded = chan<void>(1);
  readonly #stopped = withCancel(background());
  #request: Request;
  /** The time of the last message from the server. */
  #lastMessageMs = monotonicNow();
  #keptAliveMs = monotonicNow();
  /** The time at which the last delivery was settled. */
  #settledMs = monotonicNow();
  #closed = false;
  #isRenewing = false;
  #error: Error | undefined;

  /** @internal Created by `queue.receiver`. */
  constructor(origin: Origin<T>, { window = 1 }: ReceiverOptions) {
    checkCount("window", window, 1, 65_536);
    this.#origin = origin;
    this.#window = window;
    this.#channel = chan<Delivery<T>>(window);
    this.#link = {
      release: (delivery) => this.#release(delivery),
      request: async (subject, answer, cancel) => {
        const answered = origin.connection.request(subject, answer, { timeout: CLOSE_MS });
        await awaitUntil(
          answered.catch((error: unknown) => Promise.reject(this.#reasonOf(error))),
          cancel,
        );
      },
      moveToFailed: (delivery, data, error) => origin.moveToFailed(delivery, data, error),
    };
    this.#request = this.#subscribe();
    this.#size = new PullSize(origin.connection);
    const stopListening = onDenial(origin.connection, (subject, error) => {
      if (this.#publishesTo(subject)) this.#fail(error);
    });
    this.#pull();
    this.#inBackground(() => this.#watch().finally(stopListening));
  }

  /**
   * The channel of the deliveries. It is closed when the receiver is closed or has failed; in the second case `err()`
   * returns the error, and `close()` rejects with it.
   */
  get channel(): RecvChan<Delivery<T>> {
    return this.#channel;
  }

  /**
   * The error with which the receiver has failed: QueueDeletedError, ConnectionClosedError, PullRefusedError, the
   * server's error if access is denied, or the reason why a value cannot be moved to the failed ones; undefined
   * if it has not failed.
   */
  err(): Error | undefined {
    return this.#error;
  }

  /**
   * Closes the receiver, and returns the values in the channel to the queue. Deliveries that were received stay with
   * their handlers. `await using` calls it at the end of the block.
   *
   * Without `maxAttempts`, it does not wait for values that are on their way. Those are delivered again after
   * `ackWaitMs`.
   *
   * With `maxAttempts`, the returned values must not lose an attempt, but the server counts every
   * delivery. So `close` stores them again at the end of the queue, where they keep their
   * `sequence` and `attempt`. It first waits for values that are on their way: a second at most, or
   * 2.5 seconds if the server is silent. The values do lose an attempt if the receiver may not
   * publish to `queue.<name>`, or if the queue cannot be reached for five seconds.
   *
   * A full server cannot store the values again. `close` then records the deliveries of up to 100,000 values in the
   * stream `<name>~refunds`, in the server's memory. For that, the receiver must be allowed to list streams, to create
   * and read this one, and to publish to `queue.<name>.*`. The record is lost when the servers restart, and cannot be
   * made on a server without memory storage, which is the default of the NATS Helm chart.
   *
   * @throws {Error} the error of `err()`, so that a loop that ended early is not mistaken for a complete one.
   */
  async close(): Promise<void> {
    if (!this.#closed) this.#end();
    await this.#returning;
    return this.#error === undefined ? returned(undefined) : thrown(this.#error);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #end(): void {
    this.#closed = true;
    this.#size.end();
    for (let d = this.#channel.tryRecv(); d !== undefined; d = this.#channel.tryRecv())
      this.#unseen.push(d);
    for (const delivery of this.#opening) this.#unseen.push(delivery);
    this.#opening.clear();
    this.#channel.close();
    this.#returning = this.#returnUnseen();
  }

  /**
   * Returns the values that no handler has seen to the queue. It first ends the open pull request, to which the server
   * would otherwise deliver them again at once.
   */
  async #returnUnseen(): Promise<void> {
    const [deadline, cancel] = withTimeout(background(), CLOSE_MS);
    using _ = cancel;
    const { subscription, left } = this.#request;
    if (
      left > 0 &&
      this.#limitsAttempts &&
      this.#error === undefined &&
      !isClosed(this.#origin.connection)
    ) {
      using silence = newTimer(SILENCE_MS);
      await select({ ended: recv(this.#requestEnded), silent: recv(silence.c) });
    }
    await awaitUntil(subscription.drain(), deadline).catch(() => subscription.unsubscribe());
    const isReachable = deadline.err() === undefined;
    this.#isReturned = true;
    this.#stopWatch();
    await this.#giveBack(this.#unseen.splice(0), isReachable);
  }

  /**
   * Returns values to the queue. Without a limit on attempts, a `nack` is enough, and keeps their
   * place. Never rejects.
   */
  async #giveBack(deliveries: readonly Delivery<T>[], isReachable = true): Promise<void> {
    const { storeAgain, refunds, connection } = this.#origin;
    let storesAgain = isReachable && this.#limitsAttempts;
    for (let at = 0; storesAgain && at < deliveries.length; at += GIVEN_BACK_AT_ONCE) {
      const some = deliveries.slice(at, at + GIVEN_BACK_AT_ONCE);
      const [deadline, cancel] = withTimeout(background(), CLOSE_MS);
      using _ = cancel;
      const outcomes = await Promise.allSettled(
        some.map((each) => each.giveBack(storeAgain, refunds, deadline)),
      );
      storesAgain = outcomes.every(({ status }) => status === "fulfilled");
    }
    for (const delivery of deliveries) delivery[Symbol.dispose]();
    if (deliveries.length === 0 || !isReachable) return;
    // The caller of `close` may end the process next, and a copy whose original is not acknowledged is a duplicate.
    const [deadline, cancel] = withTimeout(background(), CLOSE_MS);
    using _ = cancel;
    await awaitUntil(connection.flush(), deadline).catch(() => {});
  }

  #fail(error: unknown): void {
    if (this.#closed) return;
    this.#error = this.#reasonOf(error);
    this.#end();
  }

  #reasonOf(error: unknown): Error {
    return reasonOf(this.#origin.connection, `queue ${this.#origin.name}`, error) as Error;
  }

  #inBackground(work: () => Promise<void>): void {
    go(() => work().catch((error: unknown) => this.#fail(error)));
  }

  get #limitsAttempts(): boolean {
    return Number.isFinite(this.#origin.maxAttempts);
  }

  get #pullSubject(): string {
    return `$JS.API.CONSUMER.MSG.NEXT.${this.#origin.name}.${this.#origin.consumer}`;
  }

  #publishesTo(subject: string): boolean {
    const { name, consumer } = this.#origin;
    return (
      subject === this.#pullSubject ||
      (subject.startsWith("$JS.ACK.") && subject.includes(`.${name}.${consumer}.`))
    );
  }

  // ------------------------------------------------------------------------------ asking for values

  #subscribe(): Request {
    const { connection, inboxPrefix } = this.#origin;
    const inbox = `${inboxPrefix}.${crypto.randomUUID()}`;
    const callback = (error: Error | null, message: Msg): void => {
      if (error !== null) this.#fail(error);
      else this.#onMessage(request, message);
    };
    const subscription = connection.subscribe(inbox, { callback });
    const request: Request = { inbox, subscription, left: 0 };
    return request;
  }

  /** Requests as many values as there is room for, unless that is too few to be worth a request. */
  #pull(): void {
    const free = this.#window - this.#unsettled.size;
    if (this.#request.left > 0) return;
    if (this.#closed) this.#requestEnded.trySend();
    if (this.#closed || free < Math.max(1, this.#window >> 2)) return;
    const { connection } = this.#origin;
    if (isClosed(connection)) return; // `#watch` reports it
    const limits = this.#size.next(free);
    this.#request.left = limits.batch;
    const terms = { ...limits, ...(this.#limitsAttempts ? shortRequest : longRequest) };
    this.#lastMessageMs = monotonicNow();
    connection.publish(this.#pullSubject, JSON.stringify(terms), {
      reply: this.#request.inbox,
    });
  }

  #onMessage(request: Request, message: Msg): void {
    if (request === this.#request) this.#lastMessageMs = monotonicNow();
    if (message.subject !== request.inbox) {
      request.left--;
      this.#size.received(message.data.length);
      const delivery = new Delivery<T>(message, this.#link);
      this.#unsettled.add(delivery);
      this.#take(delivery).catch((error: Error) => this.#fail(error));
      this.#pull();
      return;
    }
    const { code, description = "" } = message.headers ?? {};
    if (request !== this.#request || code === 100) return;
    // Newer servers send this after the last value of a request, when the next one may be open already.
    if (/batch completed/i.test(description)) return;
    if (code === 408 || (code === 409 && this.#size.adapt(description))) {
      // The message that a request has ended can overtake its last values. Its header tells how many will never come.
      request.left -= Number(message.headers?.get("Nats-Pending-Messages") || request.left);
      this.#pull();
    } else if (isTransientPull(code, description)) this.#inBackground(() => this.#renewRequest());
    else this.#fail(new PullRefusedError(this.#origin.name, `${code} ${description}`));
  }

  /**
   * The request has failed or the server was silent: finds out whether the queue still exists, and makes a new
   * request.
   */
  async #renewRequest(): Promise<void> {
    if (this.#closed || this.#isRenewing) return;
    this.#isRenewing = true;
    const failed = this.#request;
    const request = this.#subscribe();
    this.#request = request;
    request.left = 1; // prevents other requests until this is done
    failed.subscription.drain().catch(() => {});
    const [stopped] = this.#stopped;
    await this.#origin.untilServed(stopped);
    await sleep(100, stopped);
    this.#isRenewing = false;
    request.left = 0;
    this.#pull();
  }

  // ----------------------------------------------------------------------------------- deliveries

  async #take(delivery: Delivery<T>): Promise<void> {
    const { maxAttempts } = this.#origin;
    if (this.#closed && !this.#isReturned) {
      this.#unseen.push(delivery);
      return;
    }
    if (this.#closed) return this.#giveBack([delivery]);
    this.#opening.add(delivery);
    try {
      if (this.#limitsAttempts && delivery.isRedelivered)
        await delivery.deduct(this.#origin.refunds);
      if (delivery.attempt > maxAttempts) throw new AttemptsError(maxAttempts);
      await delivery.open((data) => this.#origin.decode(data));
    } catch (error) {
      // If the value cannot be moved to the failed ones, the receiver ends. Otherwise it would get that value forever.
      if (this.#opening.delete(delivery)) await delivery.fail(error);
      return;
    }
    if (this.#opening.delete(delivery) && !this.#channel.trySend(delivery))
      await this.#giveBack([delivery]);
  }

  #release(delivery: Delivery<unknown>): void {
    this.#afterHandler();
    this.#unsettled.delete(delivery);
    this.#pull();
    this.#stopWatch();
  }

  /** Makes up for a handler that has computed for long, during which no timer could run. */
  #afterHandler(): void {
    const sinceMs = this.#settledMs;
    this.#settledMs = monotonicNow();
    // Make the scheduler check its time slice, so that the next `recv` lets overdue timers run, such as a lease's.
    if (this.#settledMs - sinceMs >= SLOW_HANDLER_MS) spend(Number.POSITIVE_INFINITY);
    this.#keepAliveIfDue();
  }

  #keepAliveIfDue(): void {
    const { connection, ackWaitMs } = this.#origin;
    if (monotonicNow() - this.#keptAliveMs < ackWaitMs / 3 || isClosed(connection)) return;
    this.#keptAliveMs = monotonicNow();
    for (const delivery of this.#unsettled) delivery.keepAlive();
    // The client would write only after the handlers that are ready have run. `#watch` reports a lost connection.
    if (this.#unsettled.size > 0) connection.flush().catch(() => {});
  }

  /** Keeps the deliveries alive, and detects a lost server or connection. */
  async #watch(): Promise<void> {
    const { name, connection, ackWaitMs } = this.#origin;
    const [stopped] = this.#stopped;
    using ticker = newTicker(Math.min(HEARTBEAT_MS, ackWaitMs / 3));
    while (
      (await select({ tick: recv(ticker.c), stopped: recv(stopped.done()) })).case === "tick"
    ) {
      if (connection.isClosed()) {
        this.#unsettled.clear();
        this.#fail(new ConnectionClosedError(`queue ${name}`, await connection.closed()));
        return;
      }
      this.#keepAliveIfDue();
      if (
        !this.#closed &&
        this.#request.left > 0 &&
        monotonicNow() - this.#lastMessageMs > SILENCE_MS
      ) {
        this.#lastMessageMs = monotonicNow();
        this.#inBackground(() => this.#renewRequest());
      }
    }
  }

  #stopWatch(): void {
    if (this.#isReturned && this.#unsettled.size === 0) this.#stopped[1]();
  }
}

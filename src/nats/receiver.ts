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
 */

import type { Msg, NatsConnection, Subscription } from "@nats-io/transport-node";
import { background } from "../context/context.ts";
import { withCancel, withTimeout } from "../context/index.ts";
import { chan } from "../csp/chan.ts";
import type { Chan, RecvChan } from "../csp/directions.ts";
import { go } from "../csp/go.ts";
import { recv } from "../csp/operations.ts";
import { select } from "../csp/select.ts";
import { newTicker, now, sleep } from "../time/index.ts";
import { Delivery, type Owner } from "./delivery.ts";
import { AttemptsError, ConnectionClosedError, QueueDeletedError } from "./errors.ts";
import { checkCount, nanos } from "./options.ts";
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
  readonly ackWaitMs: number;
  readonly maxAttempts: number;
  decode(data: Uint8Array): Promise<T>;
  moveToFailed(delivery: Delivery<unknown>, data: Uint8Array, error: unknown): Promise<void>;
  isDeleted(): Promise<boolean>;
}

/** A pull request and the subscription that receives its values. */
interface Request {
  readonly inbox: string;
  readonly subscription: Subscription;
  /** The number of requested values that have not come yet. */
  left: number;
}

const requestMs = 30_000;
/** The interval of the server's heartbeats while a request is open. */
const heartbeatMs = 1000;
const silenceMs = 2.5 * heartbeatMs;
/** The time after which a receiver is closed even if the server cannot be reached. */
const closeMs = 5000;

/** Receives the values of a queue by a channel. */
export class Receiver<T> implements AsyncDisposable {
  readonly #origin: Origin<T>;
  readonly #owner: Owner;
  readonly #window: number;
  readonly #channel: Chan<Delivery<T>>;
  readonly #held = new Set<Delivery<unknown>>();
  readonly #stopped = withCancel(background());
  #request: Request;
  /** The time of the last message from the server. */
  #lastMessageMs = now();
  #closed = false;
  #error: Error | undefined;

  /** @internal Created by `queue.receiver`. */
  constructor(origin: Origin<T>, { window = 1 }: ReceiverOptions) {
    checkCount("window", window, 1, 65_536);
    this.#origin = origin;
    this.#window = window;
    this.#channel = chan<Delivery<T>>(window);
    this.#owner = {
      release: (delivery) => this.#release(delivery),
      request: async (subject, answer, cancel) => {
        await awaitUntil(origin.connection.request(subject, answer, { timeout: closeMs }), cancel);
      },
      moveToFailed: (delivery, data, error) => origin.moveToFailed(delivery, data, error),
    };
    this.#request = this.#subscribe();
    this.#pull();
    go(() => this.#watch());
  }

  /**
   * The channel of the deliveries. It is closed when the receiver is closed or has failed; in the second case `err()`
   * returns the error, and `close()` rejects with it.
   */
  get channel(): RecvChan<Delivery<T>> {
    return this.#channel;
  }

  /**
   * The error with which the receiver has failed: QueueDeletedError, ConnectionClosedError, or the server's error if
   * access is denied; undefined if it has not failed.
   */
  err(): Error | undefined {
    return this.#error;
  }

  /**
   * Closes the receiver, and returns the values in the channel to the queue. Deliveries that were received stay with
   * their handlers. `await using` calls it at the end of the block.
   *
   * @throws {Error} the error of `err()`, so that a loop that ended early is not mistaken for a complete one.
   */
  async close(): Promise<void> {
    if (!this.#closed) {
      this.#end();
      const [deadline, cancel] = withTimeout(background(), closeMs);
      using _ = cancel;
      await awaitUntil(this.#request.subscription.drain(), deadline).catch(() => {});
    }
    if (this.#error !== undefined) throw this.#error;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #end(): void {
    this.#closed = true;
    for (let d = this.#channel.tryRecv(); d !== undefined; d = this.#channel.tryRecv()) {
      d[Symbol.dispose]();
    }
    this.#channel.close();
    this.#stopWatch();
  }

  #fail(error: Error): void {
    if (this.#closed) return;
    this.#error = error;
    this.#end();
    this.#request.subscription.unsubscribe();
  }

  // ------------------------------------------------------------------------------ asking for values

  #subscribe(): Request {
    const { connection } = this.#origin;
    const inbox = `_INBOX.${crypto.randomUUID()}`;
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
    const free = this.#window - this.#held.size;
    if (this.#closed || this.#request.left > 0 || free < Math.max(1, this.#window >> 2)) return;
    const { name, consumer, connection } = this.#origin;
    this.#request.left = free;
    const terms = {
      batch: free,
      expires: nanos(requestMs),
      idle_heartbeat: nanos(heartbeatMs),
    };
    this.#lastMessageMs = now();
    connection.publish(`$JS.API.CONSUMER.MSG.NEXT.${name}.${consumer}`, JSON.stringify(terms), {
      reply: this.#request.inbox,
    });
  }

  #onMessage(request: Request, message: Msg): void {
    if (request === this.#request) this.#lastMessageMs = now();
    if (message.subject !== request.inbox) {
      request.left--;
      const delivery = new Delivery<T>(message, this.#owner);
      this.#held.add(delivery);
      this.#take(delivery).catch((error: Error) => this.#fail(error));
      this.#pull();
      return;
    }
    const code = message.headers?.code;
    if (request !== this.#request || code === 100) return;
    if (code === 408) {
      request.left = 0;
      this.#pull();
    } else go(() => this.#renewRequest());
  }

  /**
   * The request has failed or the server was silent: finds out whether the queue still exists, and makes a new
   * request.
   */
  async #renewRequest(): Promise<void> {
    if (this.#closed) return;
    const failed = this.#request;
    const request = this.#subscribe();
    this.#request = request;
    request.left = 1; // prevents other requests until this is done
    failed.subscription.drain().catch(() => {});
    if (await this.#origin.isDeleted()) this.#fail(new QueueDeletedError(this.#origin.name));
    await sleep(100);
    if (request !== this.#request) return; // the server was silent for so long that there is a newer one
    request.left = 0;
    this.#pull();
  }

  // -------------------------------------------------------------------------------- what has come

  async #take(delivery: Delivery<T>): Promise<void> {
    const { maxAttempts } = this.#origin;
    if (this.#closed) return delivery[Symbol.dispose]();
    try {
      if (delivery.attempt > maxAttempts) throw new AttemptsError(maxAttempts);
      await delivery.open((data) => this.#origin.decode(data));
    } catch (error) {
      // If it cannot be moved now, it will be delivered again.
      return delivery.fail(error).catch(() => {});
    }
    if (this.#closed || !this.#channel.trySend(delivery)) delivery[Symbol.dispose]();
  }

  #release(delivery: Delivery<unknown>): void {
    this.#held.delete(delivery);
    this.#pull();
    this.#stopWatch();
  }

  /** Keeps the deliveries alive, and detects a lost server or connection. */
  async #watch(): Promise<void> {
    const { name, connection, ackWaitMs } = this.#origin;
    const [stopped] = this.#stopped;
    using ticker = newTicker(Math.min(heartbeatMs, ackWaitMs / 3));
    let keptAliveMs = now();
    while (
      (await select({ tick: recv(ticker.c), stopped: recv(stopped.done()) })).case === "tick"
    ) {
      if (connection.isClosed()) {
        this.#held.clear();
        this.#fail(new ConnectionClosedError(`queue ${name}`, await connection.closed()));
        return;
      }
      if (now() - keptAliveMs >= ackWaitMs / 3) {
        keptAliveMs = now();
        for (const delivery of this.#held) delivery.keepAlive();
      }
      if (!this.#closed && this.#request.left > 0 && now() - this.#lastMessageMs > silenceMs) {
        this.#lastMessageMs = now();
        await this.#renewRequest();
      }
    }
  }

  #stopWatch(): void {
    if (this.#closed && this.#held.size === 0) this.#stopped[1]();
  }
}

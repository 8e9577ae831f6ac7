/**
 * A work queue on NATS JetStream: a server stores the values and delivers them to receivers on any machine.
 *
 * Guarantees:
 * - `send` returns when the server has stored the value (on its disk within its own `sync_interval`).
 * - A stored value is delivered at least once, and again until a receiver acknowledges it or it is moved to the
 *   failed ones.
 * - The order may change, and a value may be delivered twice.
 *
 * So it is not a `SendChan`: a network cannot hand a value from one goroutine to another, `len` would never be exact,
 * and a cancelled send may have happened.
 */

import {
  AckPolicy,
  type JetStreamClient,
  type JetStreamManager,
  jetstream,
  RetentionPolicy,
  StorageType,
} from "@nats-io/jetstream";
import type { NatsConnection } from "@nats-io/transport-node";
import { type Cancel, signalOf } from "../runtime/cancel.ts";
import { textOf } from "../runtime/panic.ts";
import { Backlog } from "./backlog.ts";
import {
  type Codec,
  type FailedValue,
  failedValues,
  json,
  type Schema,
  validate,
} from "./codec.ts";
import {
  ConnectionClosedError,
  QueueDeletedError,
  QueueMismatchError,
  SendOutcomeUnknownError,
  ValueTooLargeError,
} from "./errors.ts";
import { checkCount, checkName, nanos } from "./options.ts";
import { Receiver, type ReceiverOptions } from "./receiver.ts";
import { isNotFound, persevere, throwUnlessTransient } from "./waiting.ts";

/** The options of a queue. Those marked "fixed" are stored on the server by the first `open`. */
export interface QueueOptions<In, Out = In> {
  /** Converts values to bytes; JSON by default. */
  readonly codec?: Codec | undefined;
  /** Validates each value when it is sent and when it is received: any Standard Schema (zod, valibot ...). */
  readonly schema?: Schema<In, Out> | undefined;
  /**
   * The number of stored values at which `send` waits; no limit by default. The senders count it, so it may be
   * exceeded by the values that other senders have in transit.
   */
  readonly capacity?: number | undefined;
  /** The number of deliveries after which a value is moved to the failed ones; no limit by default. */
  readonly maxAttempts?: number | undefined;
  /**
   * Fixed. The time after the last sign of life from its receiver when a value is delivered again, in milliseconds:
   * 1,000 to 3,600,000; 30,000 by default. Receivers send that sign by themselves while a value is being handled.
   */
  readonly ackWaitMs?: number | undefined;
  /** Fixed. The number of servers of a cluster that store each value: 1 (the default), 3 or 5. */
  readonly replicas?: 1 | 3 | 5 | undefined;
  /** Ends the wait of `open` for a server that does not answer. */
  readonly cancel?: Cancel | undefined;
}

/** The options of `send`. */
export interface SendOptions {
  /**
   * Identifies the value: if the queue has stored a value with this id in the last two minutes, it does not store
   * another.
   */
  readonly id?: string | undefined;
}

/** The result of `status`. */
export interface QueueStatus {
  /** The number of stored values that wait for their first or next delivery. */
  readonly waiting: number;
  /** The number of values that were delivered and not acknowledged yet. */
  readonly delivered: number;
}

/**
 * The difference between the server's limit and the largest value: a value is stored with an id and, if it fails,
 * with an error text of limited length.
 */
const envelopeBytes = 2048;
const longestError = 1000;

/**
 * A queue on a NATS server, for senders and receivers on any machine. `In` is the type of values that are sent, `Out`
 * of those received; they differ only if a schema converts values.
 */
export class NatsQueue<In, Out = In> {
  readonly name: string;
  readonly #connection: NatsConnection;
  readonly #client: JetStreamClient;
  readonly #manager: JetStreamManager;
  readonly #options: QueueOptions<In, Out>;
  readonly #codec: Codec;
  readonly #ackWaitMs: number;
  readonly #backlog: Backlog | null;
  #failed: Promise<NatsQueue<FailedValue>> | null = null;

  private constructor(
    name: string,
    connection: NatsConnection,
    client: JetStreamClient,
    manager: JetStreamManager,
    options: QueueOptions<In, Out>,
    ackWaitMs: number,
  ) {
    this.name = name;
    this.#connection = connection;
    this.#client = client;
    this.#manager = manager;
    this.#options = options;
    this.#codec = options.codec ?? json;
    this.#ackWaitMs = ackWaitMs;
    const { capacity } = options;
    const readState = async () => (await manager.streams.info(name)).state;
    this.#backlog =
      capacity === undefined
        ? null
        : new Backlog(capacity, () => persevere(readState, (error) => this.#check(error)));
  }

  /**
   * Opens the queue `name`; creates it if it does not exist: a stream `name` with the subject `queue.<name>`, to
   * which programs in other languages may publish. Waits while no server answers.
   *
   * @throws {NameError} if `name` is not valid.
   * @throws {OptionError} if an option is out of range.
   * @throws {QueueMismatchError} if the queue exists with other fixed options, or the stream is not a queue.
   */
  static async open<In, Out = In>(
    connection: NatsConnection,
    name: string,
    options: QueueOptions<In, Out> = {},
  ): Promise<NatsQueue<In, Out>> {
    checkName("queue", name);
    const { capacity, maxAttempts, ackWaitMs, replicas } = options;
    if (capacity !== undefined) checkCount("capacity", capacity, 1, 1e12);
    if (maxAttempts !== undefined) checkCount("maxAttempts", maxAttempts, 1, 1e9);
    if (ackWaitMs !== undefined) checkCount("ackWaitMs", ackWaitMs, 1000, 3_600_000);
    if (replicas !== undefined) checkCount("replicas", replicas, 1, 5);

    const client = jetstream(connection);
    const manager = await client.jetstreamManager(false);
    const actualMs = await persevere(
      () => establish(manager, name, ackWaitMs, replicas),
      (error) => {
        if ((error as Error).name === "JetStreamNotEnabled") throw error;
        throwUnlessTransient(connection, `queue ${name}`, error);
      },
      options.cancel,
    );
    return new NatsQueue<In, Out>(name, connection, client, manager, options, actualMs);
  }

  /**
   * Stores `value` on the server. Waits while the queue is full or the server cannot be reached. Retries use the same
   * id, so the value is not stored twice.
   *
   * @param cancel ends the wait: with its reason if the value was not sent yet, otherwise with a
   * SendOutcomeUnknownError.
   * @throws {SendOutcomeUnknownError} if the send was cancelled or the connection closed after the value had been
   * sent.
   * @throws {InvalidValueError} if the schema rejects the value.
   * @throws {ValueTooLargeError} if the value is larger than the server accepts.
   * @throws {QueueDeletedError} if the queue was deleted.
   */
  async send(value: In, cancel?: Cancel, options: SendOptions = {}): Promise<void> {
    const signal = cancel === undefined ? undefined : signalOf(cancel);
    if (signal?.aborted) throw signal.reason;
    if (this.#options.schema !== undefined) await validate(this.#options.schema, value);
    const data = this.#codec.encode(value);
    const limit = (this.#connection.info?.max_payload ?? Number.POSITIVE_INFINITY) - envelopeBytes;
    if (data.length > limit) throw new ValueTooLargeError(this.name, data.length, limit);
    const id = options.id ?? crypto.randomUUID();

    if (this.#connection.isClosed()) throw new ConnectionClosedError(`queue ${this.name}`);
    await this.#backlog?.reserve(cancel);
    let stored = 0;
    try {
      stored = await this.#publish(data, id, cancel);
    } finally {
      this.#backlog?.settle(stored);
    }
  }

  /** Publishes until the server acknowledges it. Returns the sequence number of the value. */
  async #publish(data: Uint8Array, id: string, cancel: Cancel | undefined): Promise<number> {
    const publish = () => this.#client.publish(subjectOf(this.name), data, { msgID: id });
    try {
      return (await persevere(publish, (error) => this.#check(error), cancel)).seq;
    } catch (error) {
      const cancelled = cancel !== undefined && signalOf(cancel).aborted;
      if (!cancelled && !(error instanceof ConnectionClosedError)) throw error;
      throw new SendOutcomeUnknownError(this.name, id, error);
    }
  }

  /** Throws the error of a permanent failure. */
  async #check(error: unknown): Promise<void> {
    if (isNotFound(error)) throw new QueueDeletedError(this.name);
    throwUnlessTransient(this.#connection, `queue ${this.name}`, error);
    // The client reports a missing stream as "jetstream is not enabled".
    if ((error as Error).name === "JetStreamNotEnabled" && (await this.#isDeleted())) {
      throw new QueueDeletedError(this.name);
    }
  }

  /** Whether the server says that the queue does not exist; false if it does not answer. */
  async #isDeleted(): Promise<boolean> {
    try {
      await this.#manager.consumers.info(this.name, consumerName);
      return false;
    } catch (error) {
      return isNotFound(error);
    }
  }

  /**
   * Starts to receive. Any number of receivers, on any machines, share the queue.
   *
   * @throws {OptionError} if the window is out of range.
   */
  async receiver(options: ReceiverOptions = {}): Promise<Receiver<Out>> {
    const { schema, maxAttempts } = this.#options;
    return new Receiver<Out>(
      {
        name: this.name,
        consumer: consumerName,
        connection: this.#connection,
        ackWaitMs: this.#ackWaitMs,
        maxAttempts: maxAttempts ?? Number.POSITIVE_INFINITY,
        isDeleted: () => this.#isDeleted(),
        decode: async (data) => {
          const value = this.#codec.decode(data);
          return schema === undefined ? (value as Out) : validate(schema, value);
        },
        moveToFailed: async ({ attempt, sequence }, data, reason) => {
          const error = textOf(reason).slice(0, longestError);
          const failed = await this.failed();
          const attempts = Math.min(attempt, maxAttempts ?? attempt);
          await failed.send({ error, attempts, data }, undefined, { id: `${sequence}` });
        },
      },
      options,
    );
  }

  /**
   * The queue of values that could not be processed: those that the codec or the schema rejected, that were delivered
   * `maxAttempts` times, or on which a receiver called `fail`. It is an ordinary queue with the name `<name>-failed`.
   */
  failed(): Promise<NatsQueue<FailedValue>> {
    const { replicas } = this.#options;
    this.#failed ??= NatsQueue.open<FailedValue>(this.#connection, `${this.name}-failed`, {
      codec: failedValues,
      ...(replicas !== undefined && { replicas }),
    }).catch((error: unknown) => {
      this.#failed = null;
      throw error;
    });
    return this.#failed;
  }

  /** Asks the server for the number of values. It may have changed when the answer comes. */
  async status(): Promise<QueueStatus> {
    const info = await this.#manager.consumers.info(this.name, consumerName);
    return { waiting: info.num_pending, delivered: info.num_ack_pending };
  }

  /** Deletes the queue and its values from the server, for everybody. */
  async delete(): Promise<void> {
    await this.#manager.streams.delete(this.name);
  }
}

/** The one consumer that all receivers of a queue share. */
const consumerName = "workers";

function subjectOf(queue: string): string {
  return `queue.${queue}`;
}

/** Creates the stream and its consumer if they do not exist, and checks them otherwise. Returns `ackWaitMs`. */
async function establish(
  manager: JetStreamManager,
  name: string,
  ackWaitMs: number | undefined,
  replicas: number | undefined,
): Promise<number> {
  const { config } = await orElse(manager.streams.info(name), () =>
    manager.streams.add({
      name,
      subjects: [subjectOf(name)],
      retention: RetentionPolicy.Workqueue,
      storage: StorageType.File,
      num_replicas: replicas ?? 1,
    }),
  );
  if (config.retention !== RetentionPolicy.Workqueue || config.subjects[0] !== subjectOf(name)) {
    throw new QueueMismatchError(name, "the server has a stream of this name that is no queue");
  }
  if (replicas !== undefined && config.num_replicas !== replicas) {
    throw new QueueMismatchError(name, `replicas is ${config.num_replicas}, not ${replicas}`);
  }

  const consumer = await orElse(manager.consumers.info(name, consumerName), () =>
    manager.consumers.add(name, {
      durable_name: consumerName,
      ack_policy: AckPolicy.Explicit,
      ack_wait: nanos(ackWaitMs ?? 30_000),
      max_ack_pending: -1,
    }),
  );
  const actualMs = (consumer.config.ack_wait ?? nanos(30_000)) / nanos(1);
  if (ackWaitMs !== undefined && actualMs !== ackWaitMs) {
    throw new QueueMismatchError(name, `ackWaitMs is ${actualMs}, not ${ackWaitMs}`);
  }
  return actualMs;
}

/** Returns the result of `found`, or of `create` if the server answers that there is none. */
async function orElse<T>(found: Promise<T>, create: () => Promise<T>): Promise<T> {
  try {
    return await found;
  } catch (error) {
    if (!isNotFound(error)) throw error;
    return create();
  }
}

/**
 * Keeps a value from losing an attempt when it is returned to a full server without having been handled. Normally the
 * receiver stores a fresh copy of such a value (see delivery.ts), but a full server refuses that. The receiver then
 * records a refund: the number of the value's deliveries that do not count as attempts. The next receiver subtracts it.
 *
 * The counts are kept in a stream in the server's memory, whose limit is separate from that of the disk. The stream is
 * created when the first count is recorded.
 *
 * Invariants:
 * - A count that cannot be written or read costs attempts, but never a value.
 * - Most servers are never full. So counts are read only once the stream has been found.
 * - A count is recorded before its value is delivered again. So one look-up of the stream is valid for all deliveries
 *   that arrived before it began.
 */

import { JetStreamApiCodes, type JetStreamManager, StorageType } from "@nats-io/jetstream";
import type { NatsConnection } from "@nats-io/transport-node";
import { isDenied, isNotFound } from "./refusals.ts";
import { subjectOf } from "./stream.ts";
import { clientForAttempt } from "./waiting.ts";

/** The number of values with a count. Beyond it, the server drops the oldest. */
const MAX_COUNTS = 100_000;

export class Refunds {
  readonly #connection: NatsConnection;
  readonly #subject: string;
  readonly #stream: string;
  readonly #replicas: number;
  #creating: Promise<unknown> | null = null;
  #lastLookUp: Promise<void> = Promise.resolve();
  /** True until the last look-up begins. */
  #isLookUpQueued = false;
  #mayExist = false;
  #mayList = true;
  #mayRead = true;

  constructor(connection: NatsConnection, queue: string, replicas: number) {
    this.#connection = connection;
    this.#subject = subjectOf(queue);
    // The name of a queue cannot contain "~", so this stream collides with none.
    this.#stream = `${queue}~refunds`;
    this.#replicas = replicas;
  }

  /** Records the number of a value's deliveries that do not count. */
  async record(storedAs: string, count: number): Promise<void> {
    this.#creating ??= this.#create().finally(() => {
      this.#creating = null;
    });
    await this.#creating;
    this.#mayExist = true;
    await clientForAttempt(this.#connection, 3).publish(`${this.#subject}.${storedAs}`, `${count}`);
  }

  /** Returns the number of a value's deliveries that do not count. Never rejects. */
  async countOf(storedAs: string): Promise<number> {
    if (!this.#mayExist && this.#mayRead) await this.#lookUp();
    if (!this.#mayExist || !this.#mayRead) return 0;
    try {
      const query = { last_by_subj: `${this.#subject}.${storedAs}` };
      const message = await (await this.#streams()).getMessage(this.#stream, query);
      return Number(message?.string()) || 0;
    } catch (error) {
      // Reading stops after a denial, because the server would log each further one.
      if (isDenied(error)) this.#mayRead = false;
      if ((error as { code?: unknown }).code === JetStreamApiCodes.StreamNotFound)
        this.#mayExist = false;
      return 0;
    }
  }

  /** Deletes the stream, if there is one. Never rejects. */
  async delete(): Promise<void> {
    await this.#streams()
      .then((streams) => streams.delete(this.#stream))
      .catch(() => {});
  }

  /** Finds out whether another receiver has created the stream. Calls that come during a request share the next one. */
  #lookUp(): Promise<void> {
    if (this.#isLookUpQueued) return this.#lastLookUp;
    this.#isLookUpQueued = true;
    this.#lastLookUp = this.#lastLookUp.then(async () => {
      this.#isLookUpQueued = false;
      if (this.#mayExist || (await this.#mayBeListed())) this.#mayExist = true;
    });
    return this.#lastLookUp;
  }

  /**
   * Returns false only if the stream is known not to exist. It lists the streams instead of asking for this one, since
   * the server counts a request for a missing stream as an error of the account.
   */
  async #mayBeListed(): Promise<boolean> {
    if (!this.#mayList) return true;
    try {
      const names = await (await this.#streams()).names(`${this.#subject}.*`).next();
      return names.includes(this.#stream);
    } catch (error) {
      if (isDenied(error)) this.#mayList = false;
      return true;
    }
  }

  async #create(): Promise<void> {
    const streams = await this.#streams();
    try {
      await streams.info(this.#stream);
    } catch (error) {
      if (!isNotFound(error)) throw error;
      await streams.add({
        name: this.#stream,
        subjects: [`${this.#subject}.*`],
        storage: StorageType.Memory,
        num_replicas: this.#replicas,
        max_msgs: MAX_COUNTS,
        max_msgs_per_subject: 1,
      });
    }
  }

  async #streams(): Promise<JetStreamManager["streams"]> {
    return (await clientForAttempt(this.#connection, 2).jetstreamManager(false)).streams;
  }
}

/**
 * Decides how much a receiver asks for in one pull request. While a process computes, it does not read its socket, so
 * the requested values pile up on the server. The server closes a connection for which it has buffered more than
 * `max_pending`, 64 MB by default. So requests are limited in bytes as well as in values.
 *
 * Invariants:
 * - The receivers of a connection ask for about BYTES_OF_CONNECTION together, and each for at least one value.
 * - A request asks for no more values than would fit if they were as large as the last ones. So it rarely reaches its
 *   limit in bytes, at which servers before 2.10.16 count a delivery that they have not made.
 */

import type { NatsConnection } from "@nats-io/transport-node";

const BYTES_OF_CONNECTION = 8 << 20;
/** An upper bound on the size of the subjects and headers of a delivery. */
const OVERHEAD_BYTES = 1024;

const receivers: WeakMap<NatsConnection, { count: number }> = new WeakMap();

export class PullSize {
  readonly #connection: NatsConnection;
  readonly #sharers: { count: number };
  /** The size of the largest value in the last request that delivered any, and in the current one; null if none. */
  #lastBytes: number | null = null;
  #presentBytes: number | null = null;
  #minBytes = 0;
  #maxBytes = Number.POSITIVE_INFINITY;
  #askedBytes = 0;

  constructor(connection: NatsConnection) {
    this.#connection = connection;
    this.#sharers = receivers.getOrInsert(connection, { count: 0 });
    this.#sharers.count++;
  }

  /** Returns the limits of a request for at most `free` values. */
  next(free: number): { readonly batch: number; readonly max_bytes: number } {
    const maxPayload = this.#connection.info?.max_payload ?? 1 << 20;
    this.#lastBytes = this.#presentBytes ?? this.#lastBytes;
    this.#presentBytes = null;
    const share = Math.floor(BYTES_OF_CONNECTION / this.#sharers.count);
    this.#askedBytes = Math.min(
      this.#maxBytes,
      Math.max(share, maxPayload + OVERHEAD_BYTES, this.#minBytes),
    );
    const fitting = Math.floor(
      this.#askedBytes / ((this.#lastBytes ?? maxPayload) + OVERHEAD_BYTES),
    );
    return { batch: Math.max(1, Math.min(free, fitting)), max_bytes: this.#askedBytes };
  }

  received(bytes: number): void {
    this.#presentBytes = Math.max(this.#presentBytes ?? 0, bytes);
  }

  /** Adapts to the status with which the server has ended a request. Returns true if another can follow at once. */
  adapt(description: string): boolean {
    const limit = /exceeded maxrequestmaxbytes of (\d+)/i.exec(description)?.[1];
    if (limit !== undefined) this.#maxBytes = Number(limit);
    if (!/message size exceeds maxbytes/i.test(description)) return limit !== undefined;
    if (this.#presentBytes !== null) return true;
    // Not even one value fitted, which happens if the server has lowered `max_payload` since it stored that value.
    // So the next request asks for twice as many bytes.
    this.#minBytes = 2 * this.#askedBytes;
    return this.#askedBytes < this.#maxBytes;
  }

  /** Leaves this receiver's share to the others. */
  end(): void {
    this.#sharers.count--;
  }
}

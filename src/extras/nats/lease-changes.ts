/**
 * Tells a process that waits for a lease (lease.ts) when the lease's key changes, so that it can try again at once.
 *
 * For that, it creates a JetStream consumer: an object on the NATS server that sends this process a message for each
 * write to the key. This only shortens the wait, because the process also polls, so it does no harm if the server
 * refuses to create the consumer. The NATS client's own watch is not used, because it leaves its consumer behind on the
 * server.
 */

import { AckPolicy, DeliverPolicy, jetstream } from "@nats-io/jetstream";
import type { NatsConnection } from "@nats-io/transport-node";
import { chan } from "../../csp/chan.ts";
import type { RecvChan } from "../../csp/chan-types.ts";
import { ConnectionClosedError } from "./errors.ts";
import { nanos } from "./options.ts";
import { isClosed } from "./refusals.ts";

interface Bucket {
  readonly connection: NatsConnection;
  readonly name: string;
}

export class Changes implements Disposable {
  readonly #bucket: Bucket;
  readonly #lease: string;
  readonly #channel = chan<true>(1);
  #stop: (() => void) | null = null;

  constructor(bucket: Bucket, lease: string) {
    this.#bucket = bucket;
    this.#lease = lease;
  }

  /** Returns a channel that receives a value after changes. The first call creates the consumer. */
  watch(): RecvChan<true> {
    this.#stop ??= this.#start();
    return this.#channel;
  }

  #start(): () => void {
    const { connection, name: bucket } = this.#bucket;
    const client = jetstream(connection);
    const [stream, name] = [`KV_${bucket}`, crypto.randomUUID()];
    const inbox = `${client.getOptions().watcherPrefix || "_INBOX"}.${name}`;
    const changed = (): void => {
      this.#channel.trySend(true);
    };
    if (isClosed(connection)) throw new ConnectionClosedError(`lease ${this.#lease}`);
    const subscription = connection.subscribe(inbox, { callback: changed });
    // `false` skips the request with which the client would first check that JetStream is available.
    const created = client.jetstreamManager(false).then(async ({ consumers }) => {
      await consumers.add(stream, {
        name,
        deliver_subject: inbox,
        filter_subject: `$KV.${bucket}.${this.#lease}`,
        deliver_policy: DeliverPolicy.New,
        ack_policy: AckPolicy.None,
        mem_storage: true,
        num_replicas: 1,
        // For a process that ends before it has deleted the consumer.
        inactive_threshold: nanos(5000),
      });
      return consumers;
    });
    // The lease may have changed before the consumer began.
    created.then(changed, () => {});
    return () => {
      subscription.unsubscribe();
      created.then((consumers) => consumers.delete(stream, name)).catch(() => {});
    };
  }

  [Symbol.dispose](): void {
    this.#stop?.();
  }
}

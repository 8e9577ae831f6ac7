/** The stream and the consumer that make up a queue on the server. */

import {
  AckPolicy,
  type JetStreamManager,
  RetentionPolicy,
  StorageType,
  type StreamConfig,
} from "@nats-io/jetstream";
import { sleep } from "../../csp/time/index.ts";
import { QueueMismatchError } from "./errors.ts";
import { nanos } from "./options.ts";
import { isDenied, isNotFound, isRace } from "./refusals.ts";

/** The one consumer that all receivers of a queue share. */
export const consumerName = "workers";

export function subjectOf(queue: string): string {
  return `queue.${queue}`;
}

/** The options that are stored on the server. */
export interface Fixed {
  readonly ackWaitMs: number;
  readonly replicas: number;
}

/** Throws QueueMismatchError unless the stream is a queue. */
export function checkStream({ name, retention, subjects }: StreamConfig): void {
  if (retention !== RetentionPolicy.Workqueue || !subjects?.includes(subjectOf(name)))
    throw new QueueMismatchError(name, "the server has a stream of this name that is not a queue");
}

/**
 * Creates the stream and its consumer if they do not exist, and checks them otherwise.
 *
 * @param minReplicas for a `failed()` queue, the replicas of its main queue. A stream with fewer is raised to that
 * number.
 */
export async function establish(
  manager: JetStreamManager,
  name: string,
  { ackWaitMs, replicas }: { readonly [Name in keyof Fixed]?: number | undefined },
  minReplicas = 1,
): Promise<Fixed> {
  const { config } = await orElse(
    () => manager.streams.info(name),
    () =>
      manager.streams.add({
        name,
        subjects: [subjectOf(name)],
        retention: RetentionPolicy.Workqueue,
        storage: StorageType.File,
        num_replicas: replicas ?? minReplicas,
      }),
  );
  checkStream(config);
  if (config.num_replicas < minReplicas)
    await manager.streams.update(name, { num_replicas: minReplicas }).catch((error: unknown) => {
      // A user who may not change the stream must still reach the values in it.
      if (!isDenied(error)) throw error;
    });
  if (replicas !== undefined && config.num_replicas !== replicas) {
    throw new QueueMismatchError(name, `replicas is ${config.num_replicas}, not ${replicas}`);
  }

  const consumer = await orElse(
    () => manager.consumers.info(name, consumerName),
    () =>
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
  return { ackWaitMs: actualMs, replicas: Math.max(config.num_replicas, minReplicas) };
}

/** Returns the result of `find`, or of `create` if the server answers that there is none. */
async function orElse<T>(find: () => Promise<T>, create: () => Promise<T>): Promise<T> {
  for (let races = 0; ; races++) {
    try {
      return await find();
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
    try {
      return await create();
    } catch (error) {
      if (races === 3 || !isRace(error)) throw error;
    }
    await sleep(50 * 2 ** races);
  }
}

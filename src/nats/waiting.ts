/** Waits for a NATS server that may be unreachable for a while. */

import { JetStreamApiCodes } from "@nats-io/jetstream";
import type { NatsConnection } from "@nats-io/transport-node";
import { chan } from "../csp/chan.ts";
import type { Cancel } from "../runtime/cancel.ts";
import { sleep } from "../time/index.ts";
import { ConnectionClosedError } from "./errors.ts";

/**
 * Awaits a promise of the client, which has no cancellation: `cancel` ends the wait with its reason. A later
 * rejection of the promise is ignored.
 */
export async function awaitUntil<T>(promise: Promise<T>, cancel: Cancel | undefined): Promise<T> {
  if (cancel === undefined) return promise;
  const settled = chan<void>(1);
  const settle = (): void => {
    settled.trySend();
  };
  promise.then(settle, settle);
  await settled.recv(cancel);
  return promise;
}

/**
 * Calls `attempt` until it succeeds, with pauses that grow from 50 ms to 1 s.
 *
 * @param check throws if the failure is permanent.
 */
export async function persevere<T>(
  attempt: () => Promise<T>,
  check: (error: unknown) => void | Promise<void>,
  cancel?: Cancel,
): Promise<T> {
  for (let pauseMs = 50; ; pauseMs = Math.min(pauseMs * 2, 1000)) {
    try {
      return await awaitUntil(attempt(), cancel);
    } catch (error) {
      await check(error);
    }
    await sleep(pauseMs, cancel);
  }
}

// Errors are recognized by their properties, since the application may have its own copy of the client.

/** True if the server answered that the stream or consumer does not exist. */
export function isNotFound(error: unknown): boolean {
  return (error as { status?: unknown }).status === 404;
}

/**
 * Throws if the failure is permanent: the connection is closed, or the server refuses the request by a permission or
 * by an error that is not temporary (503).
 *
 * @param subject the subject of the request, for the message.
 */
export function throwUnlessTransient(
  connection: NatsConnection,
  subject: string,
  error: unknown,
): void {
  if (connection.isClosed() || connection.isDraining()) {
    throw new ConnectionClosedError(subject, error);
  }
  const { name, status, code } = error as { name?: unknown; status?: unknown; code?: unknown };
  if (name === "PermissionViolationError" || name === "QueueMismatchError") throw error;
  // 503 means a cluster without a leader, but also an account without JetStream.
  const passes = status === 503 && code !== JetStreamApiCodes.JetStreamNotEnabledForAccount;
  if (typeof status === "number" && !passes) throw error;
}

/**
 * Decides which errors of the NATS server and client are worth a retry. Transient errors, such as a timeout or a
 * cluster without a leader, go away by themselves. Refusals, such as a missing permission, do not. Errors are
 * recognized by their properties, since the application may have its own copy of the client.
 *
 * Invariant: only the failures listed here are retried. Any other one reaches the caller.
 */

import type { NatsConnection } from "@nats-io/transport-node";
import { ConnectionClosedError } from "./errors.ts";

interface Failure {
  readonly name?: string;
  readonly message?: string;
  readonly status?: number;
  readonly code?: number;
  readonly cause?: unknown;
}

/** Codes from `server/errors.json` of nats-server. The status alone is not enough, since a full disk has 503 too. */
const transientCodes: ReadonlySet<number | undefined> = new Set([
  10004, // some servers of the cluster have not answered
  10008, // the cluster has no leader
  10118, // the servers of the stream are down
  10119, // the servers of the consumer are down
  10158, // a value with the same id is being replicated
  10163, // another write to the key is being replicated
  10164, // likewise
  10167, // the stream receives more than it can take in
]);

/** Returns the innermost cause of an error. The client wraps the errors of requests, some of them twice. */
function rootOf(error: unknown): Failure {
  const failure = (error ?? {}) as Failure;
  const isWrapper = failure.name === "RequestError" || failure.name === "JetStreamNotEnabled";
  return isWrapper && failure.cause !== undefined ? rootOf(failure.cause) : failure;
}

/** True if the server answered that the stream or consumer does not exist. */
export function isNotFound(error: unknown): boolean {
  return rootOf(error).status === 404;
}

/** True if the creation of a stream or consumer may have failed because another machine creates it too. */
export function isRace(error: unknown): boolean {
  // The codes say that the stream exists, that the consumer exists (two codes), or that the queue has a consumer.
  return isNotFound(error) || [10058, 10013, 10148, 10099].includes(rootOf(error).code ?? 0);
}

/** True if nothing listens on the subject: the stream has no leader or is deleted, or JetStream is off. */
export function isNoResponders(error: unknown): boolean {
  return rootOf(error).name === "NoResponders";
}

/** True if the server, the account or the stream has no room for another message. */
export function isFull(error: unknown): boolean {
  return [10023, 10002, 10077].includes(rootOf(error).code ?? 0);
}

export function isDenied(error: unknown): boolean {
  return rootOf(error).name === "PermissionViolationError";
}

export function isTransient(error: unknown): boolean {
  const { name, message = "", status, code } = rootOf(error);
  if (name === "TimeoutError" || isNoResponders(error) || transientCodes.has(code)) return true;
  if (name === "RequestError") return message === "connection disconnected";
  // A server that stops or loses its leadership during a write has no code of its own for that.
  return status === 503 && /^raft: |(store|stream) (is )?closed/.test(message);
}

/** True if a pull request that has ended with this status may be made again, provided that the queue exists. */
export function isTransientPull(code: number | undefined, description: string): boolean {
  const reasons = /leadership change|server shutdown|consumer deleted|maxwaiting/i;
  return code === 503 || (code === 409 && reasons.test(description));
}

export function isClosed(connection: NatsConnection): boolean {
  return connection.isClosed() || connection.isDraining();
}

/**
 * Returns the error that a caller gets for a failure.
 *
 * @param subject the queue or lease, for the message.
 */
export function reasonOf(connection: NatsConnection, subject: string, error: unknown): unknown {
  if (error instanceof ConnectionClosedError) return error;
  if (isClosed(connection)) return new ConnectionClosedError(subject, error);
  return isDenied(error) ? rootOf(error) : error;
}

type DenialListener = (subject: string, error: Error) => void;

/** The listeners share one reader of a connection's status, because a reader cannot be stopped while it waits. */
const denialListeners: WeakMap<NatsConnection, Set<DenialListener>> = new WeakMap();

/**
 * Calls `listener` whenever the server denies the use of a subject, which is the only answer to a forbidden
 * `publish`. Returns the function that removes the listener.
 */
export function onDenial(connection: NatsConnection, listener: DenialListener): () => void {
  const listeners = denialListeners.get(connection) ?? new Set();
  // The status ends only with the connection, which the listeners notice by themselves.
  if (!denialListeners.has(connection)) reportDenials(connection, listeners).catch(() => {});
  denialListeners.set(connection, listeners.add(listener));
  return () => listeners.delete(listener);
}

async function reportDenials(
  connection: NatsConnection,
  listeners: ReadonlySet<DenialListener>,
): Promise<void> {
  for await (const status of connection.status()) {
    if (status.type !== "error" || !isDenied(status.error)) continue;
    const error = status.error as Error & { readonly subject: string };
    for (const listener of listeners) listener(error.subject, error);
  }
}

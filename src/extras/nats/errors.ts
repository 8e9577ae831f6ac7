/** The errors of queues and leases on NATS. */

import { mustBe } from "../../runtime/errors/arguments.ts";
import { setting } from "../../runtime/errors/describe.ts";
import { whyUnsafe } from "./versions.ts";

/** The name of a queue, a bucket or a lease is not valid. */
export class NameError extends RangeError {
  override readonly name = "NameError";
  constructor(what: string, value: unknown) {
    super(mustBe(`${what}: the name`, '1 to 200 letters, digits, "-" and "_"', setting(value)));
  }
}

/** An option is out of range. */
export class OptionError extends RangeError {
  override readonly name = "OptionError";
  constructor(option: string, value: unknown, limits: string) {
    super(mustBe(option, limits, setting(value)));
  }
}

/** The server has a stream of this name that is not a queue, or has other settings. */
export class QueueMismatchError extends Error {
  override readonly name = "QueueMismatchError";
  constructor(queue: string, difference: string) {
    super(`queue ${queue}: ${difference}`);
  }
}

/** The queue no longer exists on the server. */
export class QueueDeletedError extends Error {
  override readonly name = "QueueDeletedError";
  constructor(queue: string) {
    super(`queue ${queue}: it was deleted on the server`);
  }
}

/** The connection to NATS was closed, or was lost and the client has given up reconnecting. */
export class ConnectionClosedError extends Error {
  override readonly name = "ConnectionClosedError";
  constructor(subject: string, cause?: unknown) {
    super(
      `${subject}: the connection to NATS is closed (by default a client gives up after 10 attempts to reconnect: set maxReconnectAttempts to -1)`,
      { cause },
    );
  }
}

/** The server refuses the requests of a receiver, for example because its window exceeds a limit. */
export class PullRefusedError extends Error {
  override readonly name = "PullRefusedError";
  constructor(queue: string, status: string) {
    super(`queue ${queue}: the server refuses to deliver values: ${status}`);
  }
}

/** The value is larger than the server accepts. Nothing was sent. */
export class ValueTooLargeError extends RangeError {
  override readonly name = "ValueTooLargeError";
  constructor(queue: string, size: number, limit: number) {
    super(`queue ${queue}: a value of ${size} bytes is over the server's limit of ${limit}`);
  }
}

/** The queue's schema rejected a value. */
export class InvalidValueError extends TypeError {
  override readonly name = "InvalidValueError";
  /** The reasons, one for each line. */
  readonly issues: readonly string[];
  constructor(issues: readonly string[]) {
    super(issues.join("; "));
    this.issues = issues;
  }
}

/**
 * A send was cancelled or lost its connection after the value had been sent: the server may or may not have stored
 * it. To be sure, send it again with the same id. `cause` is the reason.
 */
export class SendOutcomeUnknownError extends Error {
  override readonly name = "SendOutcomeUnknownError";
  /** The id with which to repeat the send. */
  readonly id: string;
  constructor(queue: string, id: string, cause: unknown) {
    super(`queue ${queue}: the value with id ${id} may or may not have been stored`, { cause });
    this.id = id;
  }
}

/** A value was delivered `maxAttempts` times and never acknowledged. */
export class AttemptsError extends Error {
  override readonly name = "AttemptsError";
  constructor(attempts: number) {
    super(`delivered ${attempts} times and never acknowledged`);
  }
}

/** The lease is no longer held: it could not be renewed in time, or somebody else has taken it. */
export class LeaseLostError extends Error {
  override readonly name = "LeaseLostError";
  constructor(lease: string, reason: string, cause?: unknown) {
    super(`lease ${lease}: ${reason}`, { cause });
  }
}

/** The server could give one lease to several machines. */
export class UnsafeServerError extends Error {
  override readonly name = "UnsafeServerError";
  constructor(bucket: string, version: string, replicas: number) {
    const risk = `on nats-server ${version}, several machines could hold one lease`;
    super(`bucket ${bucket}: ${whyUnsafe(version, replicas) ?? risk}`);
  }
}

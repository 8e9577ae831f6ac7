/** Retries and cancellation for requests to a NATS server, which may be unreachable for a while. */

import { type JetStreamClient, jetstream } from "@nats-io/jetstream";
import type { NatsConnection } from "@nats-io/transport-node";
import { chan } from "../../csp/chan.ts";
import { sleep } from "../../csp/time/index.ts";
import { thrown } from "../../runtime/scheduler/scheduler.ts";
import { type Cancel, signalOf } from "../../runtime/waits/cancel.ts";
import { isClosed, isNoResponders, isTransient, reasonOf } from "./refusals.ts";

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

/** The client's own timeout for a request. */
const USUAL_TIMEOUT_MS = 5000;

/**
 * Returns a client for attempt number `attempt`, from 0. While several machines create the same stream or consumer, a
 * cluster leaves some requests about it unanswered, so the first attempts are short.
 */
export function clientForAttempt(connection: NatsConnection, attempt: number): JetStreamClient {
  return jetstream(connection, { timeout: Math.min(500 * 2 ** attempt, USUAL_TIMEOUT_MS) });
}

/**
 * The number of attempts, about ten seconds, after which a server without JetStream is reported. A server that is
 * stopping also has none for a moment.
 */
const MAX_NO_RESPONDERS = 14;

/**
 * The requests of one queue or lease. They fail with ConnectionClosedError, or with the refusal of
 * server or client.
 */
export class Requests {
  readonly #connection: NatsConnection;
  readonly #subject: string;

  /** @param subject the queue or lease, for error messages. */
  constructor(connection: NatsConnection, subject: string) {
    this.#connection = connection;
    this.#subject = subject;
  }

  async once<T>(attempt: () => Promise<T>): Promise<T> {
    try {
      return await attempt();
    } catch (error) {
      return thrown(reasonOf(this.#connection, this.#subject, error));
    }
  }

  /**
   * Makes up to `attempts` attempts, each with the client of `clientForAttempt`. A server without JetStream is
   * reported at once.
   *
   * @param isAlsoTransient selects further errors after which to try again.
   */
  async retryUpTo<T>(
    attempts: number,
    attempt: (client: JetStreamClient) => Promise<T>,
    isAlsoTransient: (error: unknown) => boolean = () => false,
  ): Promise<T> {
    for (let number = 0; ; number++) {
      try {
        return await attempt(clientForAttempt(this.#connection, number));
      } catch (error) {
        const mayRetry = !isNoResponders(error) && (isTransient(error) || isAlsoTransient(error));
        if (!mayRetry || number + 1 === attempts || isClosed(this.#connection))
          return thrown(reasonOf(this.#connection, this.#subject, error));
      }
      await sleep(50 * 2 ** number);
    }
  }

  /**
   * Calls `attempt` again after each transient error, with pauses that grow from 50 ms to 1 s.
   *
   * @param probe asks for the stream if nothing listens on the subject, to tell an election from a deletion.
   */
  async retry<T>(
    attempt: () => Promise<T>,
    cancel?: Cancel,
    probe?: () => Promise<unknown>,
  ): Promise<T> {
    try {
      let noResponders = 0;
      for (let pauseMs = 50; ; pauseMs = Math.min(pauseMs * 2, 1000)) {
        let failure: unknown;
        try {
          return await awaitUntil(attempt(), cancel);
        } catch (error) {
          failure = this.#requireTransient(error, cancel);
        }
        if (probe !== undefined && isNoResponders(failure))
          failure = await awaitUntil(probe(), cancel).then(
            () => null,
            (error: unknown) => this.#requireTransient(error, cancel),
          );
        noResponders = isNoResponders(failure) ? noResponders + 1 : 0;
        if (noResponders > MAX_NO_RESPONDERS) throw failure;
        await sleep(pauseMs, cancel);
      }
    } catch (error) {
      return thrown(error);
    }
  }

  /** Returns the error if it is transient and the connection is still open. Otherwise throws. */
  #requireTransient(error: unknown, cancel: Cancel | undefined): unknown {
    if (cancel !== undefined && signalOf(cancel).aborted && !isTransient(error)) throw error;
    if (isClosed(this.#connection) || !isTransient(error))
      throw reasonOf(this.#connection, this.#subject, error);
    return error;
  }
}

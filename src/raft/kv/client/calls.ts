/**
 * The requests of a client that are not finished. They survive the loss of a connection.
 *
 * Invariants:
 * - A request is sent once on each stream, and again after a refusal that is temporary.
 * - Once a request has ended, further responses to it are ignored.
 */

import { type ClockTimer, startTimer } from "../../../runtime/clock.ts";
import { type Request, type Response, responseOf, valueOfRequest } from "../protocol.ts";
import { ClientLink, type LinkOptions } from "./link.ts";

/** A request and the handler of its responses. */
export interface Call {
  /** Returns the request. Called each time it is sent. */
  request(id: number): Request;
  /** Handles a response, unless it is a temporary refusal. Returns true if the request has ended. */
  answered(response: Response): boolean;
  /** Called after a temporary refusal. The request is sent again unless this ends it. */
  deferred?(message: string): void;
}

/** The delay before a refused request is sent again. It doubles with each refusal. */
const minRetryMs = 10;
const maxRetryMs = 500;

interface Entry {
  readonly call: Call;
  /** The number of attempts that have no response yet, or an unknown outcome. */
  openAttempts: number;
  retryMs: number;
  /** Runs until the next attempt on the same stream. */
  timer: ClockTimer | null;
}

export class ClientCalls {
  readonly #link: ClientLink;
  readonly #calls: Map<number, Entry> = new Map();
  #lastId = 0;

  constructor(options: LinkOptions) {
    this.#link = new ClientLink(options, {
      opened: () => {
        for (const [id, entry] of this.#calls) this.#send(id, entry);
      },
      value: (value) => this.#onValue(responseOf(value)),
      wanted: () => this.#calls.size > 0,
    });
  }

  /** The last refusal, or the reason why the last stream ended or could not be opened. */
  get lastError(): string {
    return this.#link.lastError;
  }

  /** Sends a request as soon as there is a stream, and returns its id. */
  begin(call: Call): number {
    const id = ++this.#lastId;
    const entry = { call, openAttempts: 0, retryMs: minRetryMs, timer: null };
    this.#calls.set(id, entry);
    if (this.#link.open) this.#send(id, entry);
    else this.#link.wake();
    return id;
  }

  /** Ends a request. Further responses are ignored. */
  end(id: number): void {
    this.#calls.get(id)?.timer?.stop();
    this.#calls.delete(id);
  }

  /** Sends a request that has no response. Does nothing if there is no stream. */
  notify(request: Request): void {
    if (this.#link.open) this.#link.send(valueOfRequest(request));
  }

  close(): void {
    for (const id of this.#calls.keys()) this.end(id);
    this.#link.close();
  }

  #onValue(response: Response): void {
    const entry = this.#calls.get(response.id);
    if (entry === undefined) return;
    if (response.kind === "refused") {
      const { reason, message, leader } = response;
      if (reason !== "unknown") entry.openAttempts--;
      if (reason === "notLeader" || reason === "unavailable") {
        this.#link.moveTo(leader, message);
        entry.call.deferred?.(message);
        return;
      }
      // The store may be full because an earlier attempt has succeeded.
      const isUnclear = reason === "quota" && entry.openAttempts > 0;
      if (reason === "busy" || reason === "unknown" || isUnclear) {
        this.#retry(response.id, entry);
        this.#link.lastError = message;
        entry.call.deferred?.(message);
        return;
      }
    } else this.#link.resetBackoff();
    if (entry.call.answered(response)) this.end(response.id);
  }

  #send(id: number, entry: Entry): void {
    entry.timer?.stop();
    entry.openAttempts++;
    this.#link.send(valueOfRequest(entry.call.request(id)));
  }

  #retry(id: number, entry: Entry): void {
    entry.timer?.stop();
    entry.timer = startTimer(entry.retryMs, () => {
      if (this.#link.open) this.#send(id, entry);
    });
    entry.retryMs = Math.min(2 * entry.retryMs, maxRetryMs);
  }
}

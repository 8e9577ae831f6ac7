/**
 * Keeps a client's unfinished requests, so that they can be sent again when the connection is lost or the leader
 * changes. A stream is one connection to one node.
 *
 * A request can be a barrier, which holds back later requests until it is lifted. A watch uses this to start before the
 * client's next change is made (see watch.ts).
 *
 * Invariants:
 * - A request is sent once on each stream, and again after a refusal that is temporary.
 * - Once a request has ended, further responses to it are ignored.
 * - A request is not sent while an earlier one is a barrier, unless it may overtake. Blocked requests keep their order.
 */

import { type ClockTimer, startTimer } from "../../../runtime/time/clock.ts";
import {
  type Refusal,
  type Request,
  type Response,
  responseOf,
  valueOfRequest,
} from "../protocol.ts";
import { ClientLink, type LinkOptions } from "./link.ts";

/** A request and the handler of its responses. */
export interface Call {
  /**
   * "barrier": later requests are blocked until `lift` or `end` is called for this one. Neither a barrier nor a request
   * that "overtakes" is ever blocked.
   */
  readonly order?: "barrier" | "overtakes" | undefined;
  /** True if the request must not be sent, because its owner is about to end it. */
  readonly isWithdrawn?: boolean;
  /** Returns the request. Called each time it is sent. */
  request(id: number): Request;
  /** Handles a response, unless it is a temporary refusal. Returns true if the request has ended. */
  answered(response: Response): boolean;
  /** Called after a temporary refusal. The request is sent again unless this ends it. */
  deferred?(message: string, reason: Refusal["reason"]): void;
}

/** The delay before a refused request is sent again. It doubles with each refusal. */
const MIN_RETRY_MS = 10;
const MAX_RETRY_MS = 500;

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
  /** The ids of the barriers, and of the requests that they block, in ascending order. */
  readonly #barriers: Set<number> = new Set();
  readonly #blocked: Set<number> = new Set();
  #lastId = 0;

  constructor(options: LinkOptions) {
    this.#link = new ClientLink(options, {
      opened: () => {
        for (const [id, entry] of this.#calls) if (!this.#blocked.has(id)) this.#send(id, entry);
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
    const entry = { call, openAttempts: 0, retryMs: MIN_RETRY_MS, timer: null };
    this.#calls.set(id, entry);
    if (call.order === "barrier") this.#barriers.add(id);
    if (call.order === undefined && this.#barriers.size > 0) this.#blocked.add(id);
    else if (this.#link.open) this.#send(id, entry);
    else this.#link.wake();
    return id;
  }

  /** Lifts a barrier, and sends the requests that no other barrier holds. */
  lift(barrier: number): void {
    if (!this.#barriers.delete(barrier)) return;
    const [next = Number.POSITIVE_INFINITY] = this.#barriers;
    for (const id of this.#blocked) {
      if (id > next) return;
      this.#blocked.delete(id);
      if (this.#link.open) this.#send(id, this.#calls.get(id) as Entry);
    }
  }

  /** Ends a request. Further responses are ignored. */
  end(id: number): void {
    this.#calls.get(id)?.timer?.stop();
    this.#calls.delete(id);
    this.#blocked.delete(id);
    this.lift(id);
  }

  /** Sends a request that has no response. Does nothing if there is no stream. */
  notify(request: Request): void {
    if (this.#link.open) this.#link.send(valueOfRequest(request));
  }

  close(): void {
    this.#blocked.clear();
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
        entry.call.deferred?.(message, reason);
        return;
      }
      // Suppose that an earlier attempt was applied and filled the store, but its answer was lost. Reporting QuotaError
      // would wrongly say that nothing has changed. So retry while the outcome of any attempt is unknown.
      const isUnclear = reason === "quota" && entry.openAttempts > 0;
      if (reason === "busy" || reason === "unknown" || isUnclear) {
        this.#retry(response.id, entry);
        this.#link.lastError = message;
        entry.call.deferred?.(message, reason);
        return;
      }
    } else this.#link.resetBackoff();
    if (entry.call.answered(response)) this.end(response.id);
  }

  #send(id: number, entry: Entry): void {
    if (entry.call.isWithdrawn) return;
    entry.timer?.stop();
    entry.openAttempts++;
    this.#link.send(valueOfRequest(entry.call.request(id)));
  }

  #retry(id: number, entry: Entry): void {
    entry.timer?.stop();
    entry.timer = startTimer(entry.retryMs, () => {
      if (this.#link.open) this.#send(id, entry);
    });
    entry.retryMs = Math.min(2 * entry.retryMs, MAX_RETRY_MS);
  }
}

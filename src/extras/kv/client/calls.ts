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

import { type Address, describeAddress, parseAddress } from "../../../raft/transport/address.ts";
import { Caller, type CallOptions } from "../../../raft/transport/caller.ts";
import { AddressError } from "../../../raft/transport/errors.ts";
import { randomUnit } from "../../../runtime/scheduler/random.ts";
import { type ClockTimer, startTimer } from "../../../runtime/time/clock.ts";
import { type Cancel, type CancelSignal, signalOf } from "../../../runtime/waits/cancel.ts";
import {
  type Refusal,
  type Request,
  type Response,
  responseOf,
  valueOfRequest,
} from "../protocol.ts";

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

// ------------------------------------------------------------------------------------ the connection
//
// The connection of a client to the cluster: a stream to the leader if it is known, otherwise to one node
// after another.
//
// Invariant: there is at most one stream. `wake` opens it. After it has ended, another one is opened as long
// as `wanted` returns true, after a delay that doubles with each attempt.

export interface LinkOptions extends CallOptions {
  readonly cluster: string;
  readonly token: string | null;
  /** At least one. */
  readonly nodes: readonly Address[];
  readonly minBackoffMs: number;
  readonly maxBackoffMs: number;
}

export interface LinkHandler {
  /** Called when a stream has opened. All unfinished requests must be sent on it. */
  opened(): void;
  value(value: unknown): void;
  /** Returns true while there are unfinished requests. */
  wanted(): boolean;
}

/** Practically unlimited, because nodes limit the size of their responses. */
const MAX_FRAME_BYTES = 0x7fff_ffff;

export class ClientLink {
  readonly #options: LinkOptions;
  readonly #handler: LinkHandler;
  #caller: Caller | null = null;
  #next = 0;
  /** The leader that the last node named; null once we have tried to connect to it. */
  #leader: Address | null = null;
  #backoffMs: number;
  /** Runs until the next attempt to connect. */
  #timer: ClockTimer | null = null;
  #closed = false;
  /** The reason why the last stream ended or could not be opened, for error messages. */
  lastError = "no node was called yet";

  constructor(options: LinkOptions, handler: LinkHandler) {
    this.#options = options;
    this.#handler = handler;
    this.#backoffMs = options.minBackoffMs;
    // Clients with the same list of nodes start at random positions, to distribute the load.
    this.#next = Math.floor(randomUnit() * options.nodes.length);
  }

  get open(): boolean {
    return this.#caller?.isWelcome ?? false;
  }

  /** Opens a stream, unless there is one or an attempt is scheduled. */
  wake(): void {
    if (this.#caller === null && this.#timer === null && !this.#closed) this.#call();
  }

  /** Sends a value. Must be called only while `open` is true. */
  send(value: unknown): void {
    this.#caller?.stream.send(value);
  }

  /** Resets the delay between attempts, because the node has answered a request. */
  resetBackoff(): void {
    this.#backoffMs = this.#options.minBackoffMs;
  }

  /** Leaves this node. Connects to `leader`, or to the next node if that is null. */
  moveTo(leader: string | null, reason: string): void {
    if (leader !== null) {
      try {
        this.#leader = parseAddress(leader);
      } catch (error) {
        if (!(error instanceof AddressError)) throw error;
      }
    }
    this.#caller?.stream.destroy(reason);
  }

  close(): void {
    this.#closed = true;
    this.#timer?.stop();
    this.#caller?.stream.destroy("the client was closed");
  }

  #call(): void {
    const { nodes, cluster, token } = this.#options;
    const address = this.#leader ?? (nodes[this.#next++ % nodes.length] as Address);
    this.#leader = null;
    this.#caller = new Caller(address, this.#options, MAX_FRAME_BYTES, {
      hello: () => ({ role: "client", cluster, token }),
      welcomed: () => this.#handler.opened(),
      value: (value) => this.#handler.value(value),
      ended: (reason) => this.#ended(`${describeAddress(address)}: ${reason}`),
    });
  }

  #ended(reason: string): void {
    this.#caller = null;
    this.lastError = reason;
    if (this.#closed || !this.#handler.wanted()) return;
    // Connect to a named leader without delay, unless nodes keep naming each other and none answers a request.
    const delayMs = this.#backoffMs * (0.5 + randomUnit() / 2);
    const immediately = this.#leader !== null && this.#backoffMs === this.#options.minBackoffMs;
    this.#backoffMs = Math.min(2 * this.#backoffMs, this.#options.maxBackoffMs);
    this.#timer = startTimer(immediately ? 0 : delayMs, () => {
      this.#timer = null;
      this.#call();
    });
  }
}

// --------------------------------------------------------------------------------------- the callers
//
// Requests of a client that wait for an answer.
//
// Invariant: a request is settled once: by its answer, a refusal, its timeout, its cancellation, or the
// closing of the client. Its timer and abort listener are removed then.

export class Pending<T> {
  readonly promise: Promise<T>;
  /** Describes the request in error messages. */
  readonly what: string;
  readonly #all: PendingRequests["requests"];
  readonly #onAbandon: () => void;
  readonly #signal: CancelSignal | null;
  readonly #timer: ClockTimer;
  #resolve: (value: T) => void = () => {};
  #reject: (error: unknown) => void = () => {};
  #settled = false;

  /**
   * Starts waiting. `onAbandon` is called if the request times out or is cancelled. Throws the reason of
   * `cancel` if it is already cancelled, or NotACancelError if it is not a Context or an AbortSignal.
   */
  constructor(
    all: PendingRequests,
    what: string,
    cancel: Cancel | undefined,
    onAbandon: () => void,
  ) {
    this.#signal = cancel === undefined ? null : signalOf(cancel);
    if (this.#signal?.aborted) throw this.#signal.reason;
    this.what = what;
    this.#all = all.requests;
    this.#onAbandon = onAbandon;
    this.promise = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.#signal?.addEventListener("abort", this.#cancel);
    this.#timer = startTimer(all.timeoutMs, () => this.#abandon(all.timeoutError(what)));
    this.#all.add(this);
  }

  get settled(): boolean {
    return this.#settled;
  }

  /** True once its signal has aborted, even while the signal's earlier listeners are still running. */
  get isCancelled(): boolean {
    return this.#signal?.aborted === true;
  }

  answer(value: T): void {
    if (this.#settle()) this.#resolve(value);
  }

  refuse(error: unknown): void {
    if (this.#settle()) this.#reject(error);
  }

  readonly #cancel = (): void => this.#abandon(this.#signal?.reason);

  #abandon(error: unknown): void {
    if (this.#settled) return;
    this.refuse(error);
    this.#onAbandon();
  }

  #settle(): boolean {
    if (this.#settled) return false;
    this.#settled = true;
    this.#timer.stop();
    this.#signal?.removeEventListener("abort", this.#cancel);
    this.#all.delete(this);
    return true;
  }
}

/** All pending requests of a client. */
export interface PendingRequests {
  readonly requests: Set<Pick<Pending<unknown>, "what" | "refuse">>;
  readonly timeoutMs: number;
  readonly timeoutError: (what: string) => Error;
}

/**
 * The connection of a client to the cluster: a stream to the leader if it is known, otherwise to one node
 * after another.
 *
 * Invariant: there is at most one stream. `wake` opens it. After it has ended, another one is opened as long
 * as `wanted` returns true, after a delay that doubles with each attempt.
 */

import { type Address, describeAddress, parseAddress } from "../../../raft/transport/address.ts";
import { Caller, type CallOptions } from "../../../raft/transport/caller.ts";
import { AddressError } from "../../../raft/transport/errors.ts";
import { randomUnit } from "../../../runtime/scheduler/random.ts";
import { type ClockTimer, startTimer } from "../../../runtime/time/clock.ts";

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

/**
 * The queue of messages from the network, and the thread that handles them. It handles all that have arrived
 * in one turn, so that they share appends and writes.
 *
 * Invariants:
 * - Messages that do not fit are dropped, just as the network may drop them.
 * - The transport never blocks.
 */

import { Queue, ShutDown } from "../../threading/index.ts";
import type { Input } from "../node/pending-work.ts";
import type { Message, NodeId } from "../rules/index.ts";
import type { Receiver } from "../transport/transport.ts";
import type { Monitor } from "./monitor.ts";

export class Inbox implements Receiver {
  readonly electionTimeoutMs: number;
  readonly #queue: Queue<Input>;

  constructor(maxQueuedMessages: number, electionTimeoutMs: number) {
    this.electionTimeoutMs = electionTimeoutMs;
    this.#queue = new Queue(maxQueuedMessages);
  }

  deliver(message: Message): void {
    this.#put(message);
  }

  unreachable(node: NodeId): void {
    this.#put(node);
  }

  #put(input: Input): void {
    if (!this.#queue.isShutdown && !this.#queue.full()) this.#queue.putNowait(input);
  }

  /** Runs until the inbox is closed. */
  async run<Answer>(monitor: Monitor<Answer>): Promise<void> {
    try {
      for (;;) {
        const first = await this.#queue.get(); // site: inbox
        const handle = () => this.#handle(monitor, first);
        if (!monitor.tryTurn(handle)) await monitor.turn(handle);
      }
    } catch (error) {
      if (!(error instanceof ShutDown)) throw error;
    }
  }

  #handle<Answer>({ pending, clock, options }: Monitor<Answer>, first: Input): void {
    const nowMs = clock.now();
    pending.receive(first, nowMs);
    for (let n = 1; n < options.maxTurnInputs && !this.#queue.empty(); n++)
      pending.receive(this.#queue.getNowait(), nowMs);
  }

  /** Discards all queued messages, and any that arrive later. */
  close(): void {
    this.#queue.shutdown({ immediate: true });
  }
}

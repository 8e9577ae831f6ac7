/**
 * The queue of messages from the network, and the thread that handles them. It handles all that have arrived
 * in one turn, so that they share appends and writes.
 *
 * Invariants:
 * - Messages that do not fit are dropped, just as the network may drop them.
 * - The transport never blocks.
 */

import { Queue, ShutDown } from "../../threading/index.ts";
import { type Message, type NodeId, unreachable } from "../rules/index.ts";
import type { Receiver } from "../transport/transport.ts";
import type { Monitor } from "./state.ts";

/** A message, or the id of an unreachable node. */
type Input = Message | NodeId;

export class Inbox implements Receiver {
  readonly #queue: Queue<Input>;

  constructor(maxQueuedMessages: number) {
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
        const first = await this.#queue.get();
        await monitor.turn(() => this.#handle(monitor, first));
      }
    } catch (error) {
      if (!(error instanceof ShutDown)) throw error;
    }
  }

  #handle<Answer>({ raft, agenda, clock, maxTurnInputs }: Monitor<Answer>, first: Input): void {
    const nowMs = clock.now();
    let input = first;
    for (let n = 1; ; n++) {
      if (typeof input === "number") unreachable(raft, input);
      else agenda.receive(input, nowMs);
      if (n === maxTurnInputs || this.#queue.empty()) return;
      input = this.#queue.getNowait();
    }
  }

  /** Discards all queued messages, and any that arrive later. */
  close(): void {
    this.#queue.shutdown({ immediate: true });
  }
}

/** Counts the messages that a node sends, over any transport. */

import { type Receiver, type Transport, weightOf } from "../../raft/transport/index.ts";

type Message = Parameters<Transport["send"]>[0];

/** The messages that nodes have sent to each other. */
export interface Traffic {
  readonly messages: number;
  /** Their size over TCP. Messages count only while they are weighed. */
  readonly bytes: number;
}

export const NO_TRAFFIC: Traffic = { messages: 0, bytes: 0 };

export function addTraffic(one: Traffic, other: Traffic): Traffic {
  return { messages: one.messages + other.messages, bytes: one.bytes + other.bytes };
}

/** A transport that counts its messages. */
export class CountedTransport implements Transport {
  readonly #transport: Transport;
  #messages = 0;
  #bytes = 0;
  /** Controls the weighing of messages, which requires encoding each one. */
  weighing: "each" | "none" = "none";

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  get traffic(): Traffic {
    return { messages: this.#messages, bytes: this.#bytes };
  }

  open(receiver: Receiver): Promise<void> {
    return this.#transport.open(receiver);
  }

  send(message: Message): void {
    this.#messages++;
    if (this.weighing === "each") this.#bytes += weightOf(message);
    this.#transport.send(message);
  }

  close(): Promise<void> {
    return this.#transport.close();
  }
}

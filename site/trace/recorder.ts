/** Records the nodes of a simulated cluster, for the traces of the report and for the live page. */

import type { NodeOptions } from "../../src/raft/node/index.ts";
import type { Message, Raft } from "../../src/raft/rules/index.ts";
import type { Transport } from "../../src/raft/transport/transport.ts";

/** The callbacks that store what is recorded. `F` is their record of a message in flight. */
export interface Records<F> {
  /** Called when a node has ended a turn, which is one pass over its input. */
  turned(raft: Raft): void;
  /** Returns undefined for a message that cannot arrive. */
  sent(message: Message): F | undefined;
  arrived(message: Message, flight: F): void;
}

export class Recorder<F> {
  /** The messages that were sent and have not arrived. */
  readonly inFlight: Map<Message, F> = new Map();
  readonly #records: Records<F>;

  constructor(records: Records<F>) {
    this.#records = records;
  }

  /** Returns the options of a node whose turns and messages are recorded. */
  watch<R>(options: NodeOptions<R>): NodeOptions<R> {
    return {
      ...options,
      transport: this.#watched(options.transport),
      observer: {
        turned: (raft, effects) => {
          options.observer?.turned(raft, effects);
          this.#records.turned(raft);
        },
      },
    };
  }

  #watched(transport: Transport): Transport {
    return {
      open: (receiver) =>
        transport.open({
          deliver: (message) => {
            const flight = this.inFlight.get(message);
            this.inFlight.delete(message);
            if (flight !== undefined) this.#records.arrived(message, flight);
            receiver.deliver(message);
          },
          unreachable: (node) => receiver.unreachable(node),
        }),
      send: (message) => {
        const flight = this.#records.sent(message);
        if (flight !== undefined) this.inFlight.set(message, flight);
        transport.send(message);
      },
      close: () => transport.close(),
    };
  }
}

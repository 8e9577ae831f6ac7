/** The simplest transport between worker threads, as a rival of `WorkerTransport`: it only calls `postMessage`. */

import { MessageChannel, type MessagePort } from "node:worker_threads";
import type { Transport } from "goroutine-kit/raft/transport";

/** A node's ports, by the id of the node at the other end. */
export type Ports = Map<number, MessagePort>;

/** Connects every pair of nodes. Returns the ports of node 1 first. */
export function connectAll(nodes: number): readonly Ports[] {
  const all = Array.from({ length: nodes }, (): Ports => new Map());
  for (const [i, own] of all.entries())
    for (const [j, other] of all.slice(0, i).entries()) {
      const { port1, port2 } = new MessageChannel();
      own.set(j + 1, port1);
      other.set(i + 1, port2);
    }
  return all;
}

export function portTransport(ports: Ports): Transport {
  return {
    // A structured clone of a view would copy its whole buffer, so the node must give each command its own.
    maxCommandBytes: Number.POSITIVE_INFINITY,
    acceptsViews: false,
    async open(receiver) {
      for (const port of ports.values()) port.on("message", (message) => receiver.deliver(message));
    },
    send: (message) => ports.get(message.to)?.postMessage(message),
    async close() {
      for (const port of ports.values()) port.close();
    },
  };
}

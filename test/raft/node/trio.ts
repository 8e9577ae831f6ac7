// A cluster of three nodes in memory whose parts a test can replace. For use within a simulation.

import { sleep } from "../../../src/index.ts";
import { configurationOf, type NodeOptions, type RaftNode } from "../../../src/raft/node/index.ts";
import type { Message } from "../../../src/raft/rules/index.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/index.ts";
import {
  MemoryNetwork,
  reliableNetwork,
  type Transport,
} from "../../../src/raft/transport/index.ts";
import type { NewNode } from "../both-rafts.ts";

export type Parts = Partial<NodeOptions<unknown>>;
type Node = RaftNode<unknown>;

export const HEARTBEAT_MS = 50;

/** Starts the nodes, and waits for a leader. A message takes 1 ms. */
export async function startTrio(
  newNode: NewNode,
  partsOf: (id: number, endpoint: Transport) => Parts = () => ({}),
): Promise<{ leader: Node; followers: [Node, Node] }> {
  const network = new MemoryNetwork({ ...reliableNetwork, minDelayMs: 1, maxDelayMs: 1 });
  const nodes = [1, 2, 3].map((id) => {
    const transport = network.endpoint(id);
    return newNode<unknown>({
      id,
      bootstrap: configurationOf([1, 2, 3]),
      electionTimeoutMs: 150,
      heartbeatMs: HEARTBEAT_MS,
      storage: new MemoryStorage(new MemoryDisk()),
      transport,
      stateMachine: {
        apply: (command) => command[0],
        capture: () => () => Uint8Array.of(1),
        restore() {},
      },
      ...partsOf(id, transport),
    });
  });
  await Promise.all(nodes.map((node) => node.start()));
  const leader = await leaderOf(nodes);
  return { leader, followers: nodes.filter((node) => node !== leader) as [Node, Node] };
}

export async function leaderOf(nodes: readonly Node[]): Promise<Node> {
  for (; ; await sleep(5))
    for (const node of nodes)
      if ((await node.status().catch(() => null))?.role === "leader") return node;
}

/** Returns a transport that sends the result of `change` instead of each message, or nothing for null. */
export function altered(
  endpoint: Transport,
  change: (message: Message) => Message | null,
): Transport {
  return {
    open: (receiver) => endpoint.open(receiver),
    close: () => endpoint.close(),
    send(message) {
      const changed = change(message);
      if (changed !== null) endpoint.send(changed);
    },
  };
}

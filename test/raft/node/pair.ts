// A cluster of two nodes, for tests in a simulation.

import { configurationOf, type NodeOptions } from "../../../src/raft/node/index.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";
import { MemoryNetwork } from "../../../src/raft/transport/memory.ts";
import type { NewNode } from "../both-rafts.ts";

/** Starts two nodes, whose state machines answer with the first byte of a command. The first becomes the leader. */
export async function startPair(newNode: NewNode, options: Partial<NodeOptions<number>>) {
  const network = new MemoryNetwork();
  const nodeOf = (id: number) =>
    newNode<number>({
      id,
      bootstrap: configurationOf([1, 2]),
      electionTimeoutMs: 1_000,
      heartbeatMs: 400,
      random: () => (id - 1) * 0.9,
      storage: new MemoryStorage(new MemoryDisk()),
      transport: network.endpoint(id),
      stateMachine: {
        apply: ([byte = 0]) => byte,
        capture: () => () => new Uint8Array(),
        restore() {},
      },
      ...options,
    });
  const [leader, follower] = [nodeOf(1), nodeOf(2)];
  await Promise.all([leader.start(), follower.start()]);
  await pause(1_500);
  return { leader, follower, network };
}

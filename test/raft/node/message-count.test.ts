// The number of messages per commit, which must be the same in all implementations so that their speeds can be compared.
// @module-tag slow-platform

import { describe, expect, it } from "vitest";
import { Cluster } from "../../../src/raft/simulation/index.ts";
import { encodeCommand } from "../../../src/raft/simulation/registers.ts";
import { together } from "../../../src/raft/simulation/waiting.ts";
import { reliableNetwork } from "../../../src/raft/transport/memory.ts";
import { simulate } from "../abandoning.ts";
import { bothRafts } from "../both-rafts.ts";

/** The number of commands that each client proposes. */
const COMMANDS = 10;

const command = encodeCommand({ kind: "set", key: "x", value: "y" });

/** In memory, nothing takes time. On disk, syncs and the network do. */
const environments = {
  "in memory": { network: reliableNetwork },
  "on disk": {
    network: { ...reliableNetwork, minDelayMs: 0.05, maxDelayMs: 0.2 },
    syncMs: [0.5, 2],
  },
} as const;

/** Lets each client propose commands one after another. Returns the number of messages per command. */
async function messagesPerCommand(
  makeNode: (typeof bothRafts)[number][1],
  where: keyof typeof environments,
  clients: number,
): Promise<number> {
  let messages = 0;
  await simulate(1, async () => {
    const cluster = new Cluster({
      makeNode,
      voters: 3,
      // Long enough that no heartbeats are counted.
      electionTimeoutMs: 100_000,
      heartbeatMs: 90_000,
      networkObserver: { sent: () => messages++ },
      ...environments[where],
    });
    await cluster.startAll();
    const { id } = await cluster.leader(1_000_000);
    const leader = cluster.node(id);
    await leader.propose(command);
    messages = 0;
    const client = async () => {
      for (let n = 0; n < COMMANDS; n++) await leader.propose(command);
    };
    await together(Array.from({ length: clients }, () => client));
  });
  return messages / (clients * COMMANDS);
}

describe.each(bothRafts)("a node in %s", (_name, makeNode) => {
  it.each([
    ["in memory", 1],
    ["in memory", 16],
    ["in memory", 256],
    ["on disk", 1],
    ["on disk", 16],
    ["on disk", 256],
  ] as const)(
    "%s, one append and reply per follower serve all %i clients",
    async (where, clients) => {
      const batches = (await messagesPerCommand(makeNode, where, clients)) * clients;
      expect(batches).toBeGreaterThan(3.8);
      expect(batches).toBeLessThan(4.2);
    },
  );
});

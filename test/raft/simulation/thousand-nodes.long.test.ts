// A cluster of a thousand nodes in virtual time. The number of its messages must grow in proportion to the number of
// nodes, not to its square.

import { expect, it } from "vitest";
import { newNode } from "../../../src/raft/csp/node.ts";
import { Cluster } from "../../../src/raft/simulation/cluster.ts";
import { encodeCommand } from "../../../src/raft/simulation/registers.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { reliableNetwork } from "../../../src/raft/transport/memory.ts";
import { simulate } from "../../../src/testing/index.ts";

const nodes = 1_000;
const heartbeatMs = 500;
const seed = 11;

const commandOf = (value: string) => encodeCommand({ kind: "set", key: "x", value });

it("a thousand nodes elect a leader, keep it, and elect another one after it stops", async () => {
  let messages = 0;
  await simulate(
    seed,
    async () => {
      const cluster = new Cluster({
        makeNode: newNode,
        voters: nodes,
        electionTimeoutMs: 2_000,
        heartbeatMs,
        network: { ...reliableNetwork, minDelayMs: 0.5, maxDelayMs: 5 },
        transcript: () => {
          messages++;
        },
      });
      await cluster.startAll();
      const { id, term } = await cluster.leader();
      expect(await cluster.node(id).propose(commandOf("first"))).toBe(true);
      await cluster.settle(cluster.members.map((member) => member.id));
      for (const member of cluster.members)
        expect(await cluster.node(member.id).status()).toMatchObject({ leader: id, term });
      // Requests and replies for pre-votes, votes, the no-op entry, the command and their commits; and a few pre-votes
      // of nodes that had not heard of the first candidate yet.
      expect(messages).toBeLessThan(20 * nodes);

      messages = 0;
      const beats = 20;
      await pause(beats * heartbeatMs);
      expect(await cluster.leader()).toMatchObject({ id, term });
      expect(messages).toBeLessThan(2.5 * beats * nodes);

      const stopped = await cluster.stopLeader();
      const next = await cluster.leader();
      expect(next.id).not.toBe(stopped);
      expect(await cluster.node(next.id).propose(commandOf("second"))).toBe(true);
      await cluster.settle(cluster.up().map((member) => member.id));
      for (const member of cluster.up()) expect(cluster.peek(member.id, "x")).toBe("second");
      await cluster.stopAll();
    },
    { leaks: "fail", maxTimeMs: 120_000, maxSteps: 5_000_000 },
  );
});

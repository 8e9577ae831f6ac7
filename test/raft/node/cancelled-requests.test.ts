// Requests that are cancelled before the node has begun with them.

import { describe, expect, it } from "vitest";
import type { RaftNode } from "../../../src/raft/node/node.ts";
import { configurationOf } from "../../../src/raft/rules/index.ts";
import {
  encodeCommand,
  type RegisterAnswer,
  Registers,
} from "../../../src/raft/simulation/registers.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { MemoryDisk, MemoryStorage } from "../../../src/raft/storage/memory.ts";
import { MemoryNetwork } from "../../../src/raft/transport/memory.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";

type Node = RaftNode<RegisterAnswer>;
type Ask = (node: Node, signal: AbortSignal) => Promise<unknown>;

const command = encodeCommand({ kind: "set", key: "x", value: "1" });

const requests: readonly (readonly [name: string, ask: Ask])[] = [
  ["propose", (node, signal) => node.propose(command, signal)],
  ["read", (node, signal) => node.read(() => 1, "quorum", signal)],
  [
    "changeMembership",
    (node, signal) => node.changeMembership([{ kind: "addVoter", node: 4 }], signal),
  ],
  ["transferLeadership", (node, signal) => node.transferLeadership(null, signal)],
  ["status", (node, signal) => node.status(signal)],
  ["applied", (node, signal) => node.applied(1, signal)],
];

describe.each(bothRafts)("a node in %s", (_name, makeNode) => {
  it.each(requests)("does nothing for a cancelled %s", (_what, ask) =>
    simulate(1, async () => {
      const network = new MemoryNetwork();
      const nodes = [1, 2, 3].map((id) =>
        makeNode({
          id,
          bootstrap: configurationOf([1, 2, 3]),
          electionTimeoutMs: 300,
          heartbeatMs: 60,
          storage: new MemoryStorage(new MemoryDisk()),
          transport: network.endpoint(id),
          stateMachine: new Registers(),
        }),
      );
      await Promise.all(nodes.map((node) => node.start()));
      await pause(3_000);
      const roles = await Promise.all(nodes.map(async (node) => (await node.status()).role));
      const leader = nodes[roles.indexOf("leader")] as Node;
      const before = await leader.status();
      const cancel = new AbortController();
      const reason = new Error("cancelled");
      const outcome = ask(leader, cancel.signal).catch((error: unknown) => error);
      cancel.abort(reason);
      expect(await outcome).toBe(reason);
      await pause(3_000);
      expect(await leader.status()).toEqual(before);
      for (const node of nodes) await node.stop();
    }),
  );
});

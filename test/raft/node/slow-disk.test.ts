// A leader whose disk is slower than those of the others, which commit entries without it.

import { expect, it } from "vitest";
import { configurationOf } from "../../../src/raft/rules/index.ts";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { encodeCommand, Registers } from "../../../src/raft/simulation/registers.ts";
import { pause } from "../../../src/raft/simulation/waiting.ts";
import { DiskStorage } from "../../../src/raft/storage/disk.ts";
import { MemoryNetwork } from "../../../src/raft/transport/memory.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";

it.each(bothRafts)(
  "in %s: a leader catches up once its disk works again, however much was committed meanwhile",
  (_name, makeNode) =>
    simulate(1, async () => {
      const network = new MemoryNetwork();
      const nodes = [1, 2, 3].map((id) => {
        const directory = new FaultyDirectory();
        const node = makeNode({
          id,
          bootstrap: configurationOf([1, 2, 3]),
          electionTimeoutMs: 300,
          heartbeatMs: 60,
          storage: new DiskStorage(directory, { maxWriteBytes: 4_000 }),
          transport: network.endpoint(id),
          stateMachine: new Registers(),
          limits: { maxCommandBytes: 1_000, maxUncommittedBytes: 2_000 },
        });
        return { node, directory };
      });
      await Promise.all(nodes.map(({ node }) => node.start()));
      await pause(3_000);
      const roles = await Promise.all(nodes.map(async ({ node }) => (await node.status()).role));
      const { node: leader, directory } = nodes[roles.indexOf("leader")] as (typeof nodes)[0];
      let works = () => {};
      const working = new Promise<void>((resolve) => {
        works = resolve;
      });
      directory.beforeSync = () => working;
      const command = encodeCommand({ kind: "set", key: "x", value: "1".repeat(900) });
      for (let n = 0; n < 10; n++) await leader.propose(command);
      works();
      await pause(1_000);
      await leader.propose(command);
      expect((await leader.status()).role).toBe("leader");
      for (const { node } of nodes) await node.stop();
    }),
);

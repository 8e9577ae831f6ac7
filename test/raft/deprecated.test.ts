// Names and argument forms of release 6f71040 that later got other names.

import { expect, it } from "vitest";
import { sleep } from "../../src/csp/time/index.ts";
import { KvStore, WatchLaggedError } from "../../src/extras/kv/index.ts";
import { newNode } from "../../src/raft/csp/index.ts";
import { Cluster, encodeCommand, PatienceError } from "../../src/raft/simulation/index.ts";
import { DirectoryLockedError, MemoryDisk, MemoryStorage } from "../../src/raft/storage/index.ts";
import { soundNetwork } from "../../src/raft/transport/index.ts";
import { simulate } from "../../src/testing/index.ts";
import { ServerCluster } from "../extras/kv/servers.ts";

it("a simulated cluster takes soundNetwork, spoilDisk and tell, and throws PatienceError", async () => {
  const lines: string[] = [];
  let spoiled = 0;
  await simulate(1, async () => {
    const cluster = new Cluster({
      makeNode: newNode,
      voters: 1,
      network: soundNetwork,
      spoilDisk: () => spoiled++,
      transcript: (line) => lines.push(line),
    });
    cluster.tell("hello");
    expect(await cluster.leader().catch((error: unknown) => error)).toBeInstanceOf(PatienceError);
    await cluster.startAll();
    await cluster.stopLeader();
    await cluster.startAll();
    await cluster.stopAll();
  });
  expect(lines[0]).toContain("hello");
  expect(spoiled).toBeGreaterThan(0);
});

it.each([
  ["prompt", true],
  ["withNext", false],
] as const)(
  "commitNotice %s tells followers before a heartbeat: %s",
  async (commitNotice, isTold) => {
    await simulate(1, async () => {
      const cluster = new Cluster({ makeNode: newNode, voters: 2, limits: { commitNotice } });
      await cluster.startAll();
      const { id } = await cluster.leader();
      await cluster.node(id).propose(encodeCommand({ kind: "set", key: "x", value: "1" }));
      await sleep(10);
      expect(cluster.peek(3 - id, "x") === "1").toBe(isTold);
      await sleep(100);
      expect(cluster.peek(3 - id, "x")).toBe("1");
      await cluster.stopAll();
    });
  },
);

it("errors take their former arguments", () => {
  expect(new DirectoryLockedError("data", "process 7").message).toContain("in use by process 7");
  expect(new WatchLaggedError(4_096).message).toContain("4096");
});

it("a store's watch takes null for future changes", () => {
  const store = new KvStore();
  store.apply(new Uint8Array([0]), 5);
  expect(store.watch({ prefix: "" }, null).since).toBe(5);
});

it("a server gives a storage of one's own its snapshot as one array", async () => {
  const storage = new MemoryStorage(new MemoryDisk());
  const saved = new Promise((resolve) => {
    storage.saveSnapshot = async (_, state) => resolve(state);
  });
  const cluster = await ServerCluster.start(newNode, 1, { storage, snapshotEveryEntries: 1 });
  expect(await saved).toBeInstanceOf(Uint8Array);
  await cluster.stopAll();
});

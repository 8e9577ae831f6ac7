// An operator's mistakes cannot erase an acknowledged write: a lost disk, an edited bootstrap, a swapped directory.

import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import { configurationOf, type NodeOptions } from "../../../src/raft/node/index.ts";
import { FaultyDirectory } from "../../../src/raft/simulation/faulty-directory.ts";
import { Cluster, type ClusterOptions, encodeCommand } from "../../../src/raft/simulation/index.ts";
import {
  DiskStorage,
  ForeignDirectoryError,
  FoundersError,
} from "../../../src/raft/storage/index.ts";
import { MemoryNetwork } from "../../../src/raft/transport/index.ts";
import { explore, simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";

const set = (value: string) => encodeCommand({ kind: "set", key: "x", value });

describe.each(bothRafts)("a cluster in %s", (_name, makeNode) => {
  async function started(options: Partial<ClusterOptions> = {}) {
    const cluster = new Cluster({ makeNode, voters: 3, ...options });
    await cluster.startAll();
    const { id: leader } = await cluster.leader();
    await cluster.node(leader).propose(set("old"));
    await cluster.settle([1, 2, 3]);
    const [one, other] = [1, 2, 3].filter((id) => id !== leader) as [number, number];
    return { cluster, leader, one, other };
  }

  it.each([true, false])(
    "waits for the only node with a write, and says why (preVote: %s)",
    async (preVote) => {
      await explore(5, async () => {
        const {
          cluster,
          leader,
          one: wiped,
          other: lagging,
        } = await started({ limits: { preVote } });
        await cluster.stop(lagging);
        await cluster.node(leader).propose(set("new"));
        await cluster.stop(leader);
        await cluster.wipe(wiped);
        for (const id of [wiped, lagging]) await sleep(2000).then(() => cluster.start(id));
        await sleep(10_000);
        for (const id of preVote ? [wiped, lagging] : [wiped])
          await expect(cluster.node(id).propose(set("lost"))).rejects.toThrow(
            `node ${wiped} started with an empty log, and cannot vote until a leader has refilled it`,
          );
        await cluster.startAll();
        await sleep(10_000);
        expect([1, 2, 3].map((id) => cluster.peek(id, "x"))).toEqual(["new", "new", "new"]);
        await cluster.stopAll();
      });
    },
  );

  it.each([10_000, 2])(
    "refills a wiped follower, which then replaces another node (a snapshot every %i entries)",
    (snapshotEveryEntries) =>
      simulate(1, async () => {
        const { cluster, one, other } = await started({
          snapshotEveryEntries,
          limits: { keptEntries: 0 },
        });
        await cluster.wipe(one);
        await cluster.start(one);
        await sleep(3000);
        expect(cluster.peek(one, "x")).toBe("old");
        const { id: leader } = await cluster.leader();
        if (leader !== one) await cluster.node(leader).transferLeadership(one);
        await cluster.stop(other);
        await sleep(3000);
        await cluster.node((await cluster.leader()).id).propose(set("new"));
        await cluster.stopAll();
      }),
  );

  it("does not shrink to voters that need a node which has yet to be refilled", () =>
    simulate(1, async () => {
      const { cluster, leader, one, other } = await started();
      await cluster.wipe(one);
      await cluster.node(leader).transferLeadership(other);
      const life = cluster.start(one).then(() => {
        const { transport } = cluster.member(one).life ?? expect.unreachable();
        const send = transport.send.bind(transport);
        transport.send = (message) => void (message.kind === "heartbeatReply" && send(message));
      });
      await life;
      await sleep(100);
      const change = [{ kind: "remove", node: leader }] as const;
      await expect(cluster.node(other).changeMembership(change)).rejects.toThrow("no majority");
      await cluster.stopAll();
    }));

  it("notices an edited bootstrap and another node's directory without any option", () =>
    simulate(1, async () => {
      const directory = new FaultyDirectory();
      const nodeWith = (parts: Partial<NodeOptions<unknown>>) =>
        makeNode<unknown>({
          id: 1,
          bootstrap: configurationOf([1], [2]),
          storage: new DiskStorage(directory),
          transport: new MemoryNetwork().endpoint(Number(parts.id ?? 1)),
          stateMachine: { apply() {}, capture: () => () => new Uint8Array(), restore() {} },
          electionTimeoutMs: 100,
          heartbeatMs: 10,
          forwardProposals: true,
          ...parts,
        });
      await expect(nodeWith({ id: "1" as never }).start()).rejects.toThrow("id must be");
      for (let start = 0; start < 2; start++) {
        const node = nodeWith({});
        await node.start();
        await node.propose(Uint8Array.of(1));
        expect((await node.status()).configuration.learners).toEqual([2]);
        await node.stop();
      }
      const bootstrap = configurationOf([1, 2]);
      await expect(nodeWith({ bootstrap }).start()).rejects.toThrow(FoundersError);
      await expect(nodeWith({ id: 2 }).start()).rejects.toThrow(ForeignDirectoryError);
    }));
});

// Nodes that answer but do not advance, because their disk or their `restore` hangs, and slow nodes that do advance.

import { describe, expect, it } from "vitest";
import { sleep } from "../../../src/index.ts";
import { Cluster, type ClusterOptions, encodeCommand } from "../../../src/raft/simulation/index.ts";
import { LastingFaults } from "../../../src/raft/simulation/lasting-faults.ts";
import { monotonicNow } from "../../../src/runtime/time/clock.ts";
import { simulate } from "../../../src/testing/index.ts";
import { bothRafts } from "../both-rafts.ts";

const TIMEOUT_MS = 300;
const command = encodeCommand({ kind: "set", key: "x", value: "1" });
const snapshots = { snapshotEveryEntries: 5, limits: { keptEntries: 0, maxChunkBytes: 2 } };

describe.each(bothRafts)("in %s", (_, newNode) => {
  /** Runs `body` with the voters 1 to 3, of which 1 leads, and the spare node 4. */
  const withCluster = (
    options: Partial<ClusterOptions>,
    body: (cluster: Cluster, faults: LastingFaults) => Promise<void>,
  ) =>
    simulate(
      1,
      async () => {
        const faults = new LastingFaults();
        const cluster = new Cluster({
          makeNode: (parts) => newNode(faults.equip(parts)),
          voters: 3,
          spares: 1,
          heartbeatMs: TIMEOUT_MS / 2,
          syncMs: [1, 1],
          ...options,
        });
        await cluster.startAll();
        const { id } = await cluster.leader();
        if (id !== 1) await cluster.node(id).transferLeadership(1);
        await write(cluster);
        await body(cluster, faults);
        await faults.end(cluster);
        await cluster.stopAll();
      },
      { maxTimeMs: 1000 * TIMEOUT_MS },
    );
  const write = async (cluster: Cluster) => {
    const { id } = await cluster.leader();
    for (let n = 0; n < 6; n++) await cluster.node(id).propose(command);
    await sleep(TIMEOUT_MS);
  };
  const change = (cluster: Cluster, kind: "addVoter" | "addLearner" | "remove", node: number) =>
    cluster.node(1).changeMembership([{ kind, node }]);
  const stall = (name: string, node: number) => ({
    name,
    message: expect.stringContaining(
      `node ${node} answers without advancing: it has stored nothing for 100 election timeouts (30000 ms)`,
    ),
  });

  describe("changeMembership", () => {
    it.each([0, 2500])("gives up on a learner whose disk hangs after %i ms", (afterMs) =>
      withCluster(snapshots, async (cluster, faults) => {
        cluster.member(4).slowDiskMs = 500;
        const added = change(cluster, "addVoter", 4);
        if (afterMs > 0) await sleep(afterMs);
        faults.hang(4, "disk");
        await expect(added).rejects.toMatchObject(stall("CatchUpError", 4));
        cluster.member(4).slowDiskMs = 0;
        await faults.end(cluster);
        await cluster.settle([4]);
        await write(cluster);
        expect((await cluster.leader()).configuration.learners).toEqual([4]);
        expect((await change(cluster, "addVoter", 4)).voters).toContain(4);
      }),
    );

    it.each([
      ["a snapshot", snapshots],
      ["the log", { limits: { maxAppendEntries: 1, maxInflightAppends: 1 } }],
    ])("adds a learner that takes over 200 election timeouts to store %s", (_, options) =>
      withCluster(options, async (cluster) => {
        cluster.member(4).slowDiskMs = 60 * TIMEOUT_MS;
        const added = change(cluster, "addVoter", 4);
        await sleep(200 * TIMEOUT_MS);
        cluster.member(4).slowDiskMs = 0;
        expect((await added).voters).toContain(4);
        expect(monotonicNow()).toBeGreaterThan(240 * TIMEOUT_MS);
      }),
    );

    it("does not leave the majority to a voter that has stalled", () =>
      withCluster({}, async (cluster, faults) => {
        faults.hang(2, "disk");
        await write(cluster);
        const refusal = stall("NoLiveMajorityError", 2);
        await expect(change(cluster, "remove", 3)).rejects.toMatchObject(refusal);
        expect((await change(cluster, "remove", 2)).voters).toEqual([1, 3]);
      }));

    it("waits for such a voter if it is only slow", () =>
      withCluster({}, async (cluster) => {
        cluster.member(2).slowDiskMs = 30 * TIMEOUT_MS;
        await write(cluster);
        expect((await change(cluster, "remove", 3)).voters).toEqual([1, 2]);
      }));

    it("does not wait for slow voters to advance at the same moment", () =>
      withCluster({}, async (cluster) => {
        let isChanged = false;
        const load = async () => {
          for (; !isChanged; await sleep(100))
            cluster
              .node(1)
              .propose(command)
              .catch(() => {});
        };
        const loaded = load();
        for (const id of [1, 2]) {
          cluster.member(id).slowDiskMs = 6 * TIMEOUT_MS;
          await sleep(3 * TIMEOUT_MS);
        }
        const sinceMs = monotonicNow();
        await change(cluster, "remove", 3);
        isChanged = true;
        await loaded;
        expect((monotonicNow() - sinceMs) / TIMEOUT_MS).toBeLessThan(20);
      }));

    it("names the leader's disk if that cannot read the snapshot", () =>
      withCluster(snapshots, async (cluster, faults) => {
        faults.hang(1, "disk");
        await expect(change(cluster, "addVoter", 4)).rejects.toThrow("check the leader's disk");
      }));

    it("ends if a disk hangs on the change itself", () =>
      withCluster({}, async (cluster, faults) => {
        faults.hang(2, "disk");
        const unknown = stall("OutcomeUnknownError", 2);
        await expect(change(cluster, "remove", 3)).rejects.toMatchObject(unknown);
      }));
  });

  it("a candidate whose disk hangs does not keep raising the term", () =>
    withCluster({}, async (cluster, faults) => {
      const { term } = await cluster.leader();
      // Only node 2 can win a pre-vote, since the log of node 3 is behind.
      cluster.network.cut(1, 3);
      await write(cluster);
      faults.hang(2, "disk");
      await cluster.stop(1);
      await sleep(20 * TIMEOUT_MS);
      expect((await cluster.node(2).status()).term).toBe(term + 1);
      await faults.end(cluster);
      await write(cluster);
    }));

  describe("a leader", () => {
    it.each([
      ["cut", 1, 3],
      ["cutOneWay", 1, 3],
      ["cutOneWay", 3, 1],
    ] as const)("makes way if its disk hangs after %s(%i, %i)", (cut, from, to) =>
      withCluster({}, async (cluster, faults) => {
        faults.hang(1, "disk");
        cluster.network[cut](from, to);
        const sinceMs = monotonicNow();
        await expect(cluster.node(1).propose(command)).rejects.toThrow("lost its leadership");
        expect((monotonicNow() - sinceMs) / TIMEOUT_MS).toBeGreaterThan(19);
        expect((monotonicNow() - sinceMs) / TIMEOUT_MS).toBeLessThan(25);
        await write(cluster);
      }),
    );

    it("makes way if its disk hangs while a follower needs its snapshot", () =>
      withCluster(snapshots, async (cluster, faults) => {
        await cluster.stop(3);
        await write(cluster);
        faults.hang(1, "disk");
        await cluster.start(3);
        await expect(cluster.node(1).propose(command)).rejects.toThrow("lost its leadership");
        await write(cluster);
      }));

    it("makes way if its restore never returns", () =>
      withCluster(snapshots, async (cluster, faults) => {
        faults.hang(4, "restore");
        await change(cluster, "addVoter", 4);
        await cluster.node(1).transferLeadership(4);
        await sleep(40 * TIMEOUT_MS);
        expect((await cluster.leader()).id).not.toBe(4);
        await write(cluster);
      }));

    it.each([
      { hung: [1], down: [] },
      { hung: [1, 2], down: [] },
      { hung: [1, 2, 3], down: [] },
      { hung: [2], down: [3] },
      { hung: [1], down: [3] },
      { hung: [1, 4], down: [3], voters: 5 },
    ])(
      "stays if no other could do better: disks $hung hang, and $down is down",
      ({ hung, down, voters = 3 }) =>
        withCluster({ voters }, async (cluster, faults) => {
          const { term } = await cluster.leader();
          for (const id of down) await cluster.stop(id);
          for (const id of hung) faults.hang(id, "disk");
          const proposed = cluster.node(1).propose(command);
          for (let n = 0; n < 50; n++) {
            await sleep(TIMEOUT_MS);
            await cluster.node(2).read(() => null);
          }
          await faults.end(cluster);
          await proposed;
          expect(await cluster.leader()).toMatchObject({ id: 1, term });
        }),
    );

    it("does not take a long idle time for a stall", () =>
      withCluster({}, async (cluster) => {
        await cluster.stop(3);
        await sleep(30 * TIMEOUT_MS);
        cluster.member(1).slowDiskMs = 10 * TIMEOUT_MS;
        await write(cluster);
        expect(cluster.leaderNow()).toBe(1);
      }));
  });
});

// The nodes that a node calls: removed ones are forgotten, and new ones always have an address.

import { expect, it, onTestFinished, vi } from "vitest";
import type { KvServer } from "../../../src/extras/kv/index.ts";
import { newNode } from "../../../src/raft/csp/index.ts";
import { OutcomeUnknownError } from "../../../src/raft/node/errors.ts";
import { ChangePendingError } from "../../../src/raft/rules/index.ts";
import { freePorts } from "../../free-ports.ts";
import { ServerCluster } from "./servers.ts";

async function start(count: number, snapshotEveryEntries = 1_000): Promise<ServerCluster> {
  const cluster = await ServerCluster.start(newNode, count, { snapshotEveryEntries });
  onTestFinished(() => cluster.stopAll());
  return cluster;
}

const peersOf = ({ transport }: KvServer) => transport.peers().map(({ node }) => node);

it.each([1, 1_000])(
  "a removed node is forgotten, also after a restart with a snapshot every %i entries",
  async (snapshotEveryEntries) => {
    const cluster = await start(3, snapshotEveryEntries);
    const removed = await cluster.follower();
    await cluster.askLeader(({ service }) => service.removeMember(removed.node.id));
    await expect(removed.ended()).rejects.toMatchObject({ name: "RemovedError" });
    cluster.servers.delete(removed.node.id);
    const [one = 0, other = 0] = cluster.servers.keys();
    const forgotten = () =>
      expect([one, other].map((id) => peersOf(cluster.servers.get(id) as KvServer))).toEqual([
        [other],
        [one],
      ]);
    await vi.waitFor(forgotten, 10_000);
    for (const id of [one, other]) await cluster.stop(id);
    for (const id of [one, other]) await cluster.start(id);
    await cluster.client().set("a", "1");
    await vi.waitFor(forgotten, 10_000);
  },
);

it.each(["propose", "changeMembership"] as const)(
  "a node that loses its leadership in %s leaves no learner without an address",
  async (method) => {
    const server = await (await start(1)).leader();
    const { node, service, store } = server;
    const [address, change] = [
      `127.0.0.1:${(await freePorts(1))[0]}`,
      node.changeMembership.bind(node),
    ];
    await service.foundCluster();
    vi.spyOn(node, method).mockImplementation(async () => {
      if (method === "changeMembership") await change([{ kind: "addLearner", node: 2 }]);
      throw new OutcomeUnknownError("lost its leadership");
    });
    await expect(service.addMember(2, address, "learner")).rejects.toThrow(OutcomeUnknownError);
    const { learners } = (await node.status()).configuration;
    expect(learners).toEqual(method === "propose" ? [] : [2]);
    expect([[...store.members.keys()], peersOf(server)]).toEqual([learners, learners]);
  },
);

it("a refused node leaves no address", async () => {
  const server = await (await start(1)).leader();
  vi.spyOn(server.node, "changeMembership").mockRejectedValue(new ChangePendingError("busy"));
  const added = server.service.addMember(2, `127.0.0.1:${(await freePorts(1))[0]}`, "voter");
  await expect(added).rejects.toThrow(ChangePendingError);
  expect([server.store.members.size, peersOf(server)]).toEqual([0, []]);
});
